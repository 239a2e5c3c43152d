package io.dynamo.server;

import io.dynamo.api.ReadResult;
import io.dynamo.api.Store;
import io.dynamo.api.Watch;
import io.dynamo.client.DynamoClient;
import io.dynamo.spi.internal.KeyGroups;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Prints the value of a key, or of each key under a prefix, whenever it changes. It ends when the output fails. */
@Command(
        name = "watch",
        description = {
            "Prints the value of a key whenever it changes, until Ctrl-C.",
            "Prints one line per value, as scan does, with tabs between siblings."
                    + " An empty line means that the key has no value."
        },
        footer = {
            "%nExamples:",
            "  dynamo watch players alice",
            "  dynamo watch likes post-7 | jq .count",
            "  dynamo watch presence --prefix '{room-7}'"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class WatchCommand extends DataCommand {

    @Parameters(index = "1", paramLabel = "KEY", description = "The key, or with --prefix the prefix.")
    private String key;

    @Option(
            names = "--prefix",
            description = "Watches all keys under a prefix that begins with a {group}. Each line starts with the key.")
    private boolean isPrefix;

    private @Nullable List<String> lastPrinted;

    @Override
    @SuppressWarnings("try") // the body does not use the watch
    void run(DynamoClient client, Store<byte[]> store) throws IOException {
        if (isPrefix) {
            watchGroup(store);
            return;
        }
        // Holds only the newest value, so that slow output skips values and never blocks the listener.
        BlockingQueue<ReadResult<byte[]>> latest = new ArrayBlockingQueue<>(1);
        try (Watch unused = store.watch(key, read -> {
            latest.clear();
            latest.add(read);
        })) {
            while (true) {
                printIfChanged(displayLines(latest.take()));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Watches the keys under a prefix. It begins with a {@linkplain KeyGroups group}. */
    @SuppressWarnings("try") // the body does not use the watch
    private void watchGroup(Store<byte[]> store) throws IOException {
        BlockingQueue<IOException> failure = new ArrayBlockingQueue<>(1);
        try (Watch unused = store.watchGroup(key, (changed, read) -> {
            StringBuilder line = new StringBuilder(Escapes.key(changed));
            displayLines(read).forEach(value -> line.append('\t').append(value));
            try {
                dynamo.output.write((line + "\n").getBytes(StandardCharsets.UTF_8));
            } catch (IOException e) {
                failure.offer(e);
            }
        })) {
            throw failure.take(); // blocks until the listener fails to write a line
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void printIfChanged(List<String> values) throws IOException {
        if (!values.equals(lastPrinted)) {
            lastPrinted = values;
            if (values.isEmpty()) {
                dynamo.err().println(Escapes.line(name + "/" + key + " not found"));
            }
            dynamo.output.write((String.join("\t", values) + "\n").getBytes(StandardCharsets.UTF_8));
        }
    }
}

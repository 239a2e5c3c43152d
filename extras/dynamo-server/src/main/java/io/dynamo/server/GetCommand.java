package io.dynamo.server;

import io.dynamo.api.ReadResult;
import io.dynamo.api.Store;
import io.dynamo.client.DynamoClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Writes one value to standard output. */
@Command(
        name = "get",
        description = "Shows a value: a record or claim as JSON, other bytes as they are.",
        footer = {
            "%nExamples:",
            "  dynamo get players alice",
            "  dynamo get --raw photos alice > alice.jpg",
            "  dynamo get --json players alice | jq .expiry"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class GetCommand extends DataCommand {

    @Parameters(index = "1", paramLabel = "KEY", description = "The key.")
    private String key;

    @Option(names = "--raw", description = "Prints the stored bytes, even on a terminal or for a record or claim.")
    private boolean isRaw;

    @Option(
            names = "--sibling",
            paramLabel = "NUMBER",
            description = "Selects one of several concurrent values, numbered from 1.")
    private @Nullable Integer sibling;

    @Option(names = "--expiry", description = "Prints when the key expires, or 'never', instead of its value.")
    private boolean showsExpiry;

    @Option(names = "--json", description = "Prints one JSON object with the key, all its values and its expiry.")
    private boolean isJson;

    @Override
    void checkArguments() {
        if (isJson && (isRaw || sibling != null || showsExpiry)) {
            throw usageError("--json cannot be combined with --raw, --sibling or --expiry");
        }
    }

    @Override
    void run(DynamoClient client, Store<byte[]> store) throws IOException {
        ReadResult<byte[]> read = getExisting(store, key);
        if (isJson) {
            dynamo.output.write((JsonLines.of(key, read) + "\n").getBytes(StandardCharsets.UTF_8));
            return;
        }
        Optional<String> recordJson = isRaw || sibling != null ? Optional.empty() : asJson(read);
        if (showsExpiry) {
            dynamo.out().println(read.expiresAt().map(Instant::toString).orElse("never"));
        } else if (recordJson.isPresent()) {
            dynamo.output.write((recordJson.get() + "\n").getBytes(StandardCharsets.UTF_8));
        } else if (!isRaw && dynamo.writesToTerminal()) {
            dynamo.out().println(Escapes.lines(new String(selectSibling(read.siblings()), StandardCharsets.UTF_8)));
        } else {
            dynamo.output.write(selectSibling(read.siblings()));
        }
    }

    /** Returns the only value or the one selected by {@code --sibling}. Otherwise fails, and lists the siblings. */
    private byte[] selectSibling(List<byte[]> values) {
        if (sibling == null ? values.size() == 1 : sibling >= 1 && sibling <= values.size()) {
            return values.get(sibling == null ? 0 : sibling - 1);
        }
        for (int i = 0; i < values.size(); i++) {
            dynamo.err().println("  --sibling " + (i + 1) + "  " + Escapes.value(values.get(i)));
        }
        throw new IllegalStateException(
                name + "/" + key + " has the siblings above; choose one, or replace them all with put");
    }
}

package io.dynamo.server;

import io.dynamo.api.Entry;
import io.dynamo.api.QuorumException;
import io.dynamo.api.ReadResult;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.Store;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Writes one value. It refuses a store that holds Java records, whose readers could not decode plain bytes. */
@Command(
        name = "put",
        description = "Replaces a value and its siblings. Creates the store if necessary.",
        footer = {
            "%nExamples:",
            "  dynamo put notes todo 'buy tea'",
            "  dynamo put photos alice - < alice.jpg",
            "  dynamo put notes mood -- -happy"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class PutCommand extends DataCommand {

    @Parameters(index = "1", paramLabel = "KEY", description = "The key.")
    private String key;

    @Parameters(
            index = "2",
            paramLabel = "VALUE",
            description = "The value as text, or - to read it from standard input.")
    private String value;

    @Option(names = "--raw", description = "Writes without checking whether the store holds records.")
    private boolean isRaw;

    @Override
    void onMissingStore(List<String> existingStores) {
        dynamo.err().println("creating store " + name + ", with mode = siblings");
    }

    @Override
    void run(Store<byte[]> store) throws IOException {
        byte[] bytes = value.equals("-") ? dynamo.input.readAllBytes() : value.getBytes(StandardCharsets.UTF_8);
        ReadResult<byte[]> read = store.get(key, RequestOptions.ignoringValue());
        if (!isRaw && holdsRecords(store, read)) {
            throw new IllegalArgumentException(
                    "store " + name + " holds records, and their readers would fail on this value:"
                            + " change them through Records in Java. --raw writes it anyway");
        }
        store.put(key, bytes, read.context());
    }

    /** Guesses whether a store holds Java records: from the value of the key, or else from the first entry. */
    private boolean holdsRecords(Store<byte[]> store, ReadResult<byte[]> read) {
        if (!read.siblings().isEmpty()) {
            return recordAsJson(read).isPresent();
        }
        try (Stream<Entry<byte[]>> entries = store.scan("")) {
            return entries.findFirst()
                    .flatMap(first -> recordAsJson(first.read()))
                    .isPresent();
        } catch (QuorumException e) {
            dynamo.err()
                    .println("cannot check whether store " + name + " holds records; --raw writes without the check");
            throw e;
        }
    }
}

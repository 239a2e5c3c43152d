package io.dynamo.server;

import io.dynamo.api.Entry;
import io.dynamo.api.Store;
import io.dynamo.client.DynamoClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Lists the entries of a store, one line for each value. */
@Command(
        name = "scan",
        description = {
            "Lists keys and values, with a tab between them.",
            "Prints records and claims as JSON, one line per sibling, and non-text bytes as \\xNN."
        },
        footer = {
            "%nExamples:",
            "  dynamo scan orders '{alice}'",
            "  dynamo scan --keys players | wc -l",
            "  dynamo scan --json players | jq -r '.values[].record.name'"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class ScanCommand extends DataCommand {

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "PREFIX",
            defaultValue = "",
            description = "Lists only the keys with this prefix.")
    private String prefix;

    @Option(names = "--keys", description = "Lists only the keys.")
    private boolean isKeysOnly;

    @Option(names = "--json", description = "Prints one JSON object per key, with its values and its expiry.")
    private boolean isJson;

    @Override
    void checkArguments() {
        if (isJson && isKeysOnly) {
            throw usageError("--json cannot be combined with --keys");
        }
    }

    @Override
    void run(DynamoClient client, Store<byte[]> store) throws IOException {
        try (Stream<String> lines =
                isKeysOnly ? keys(store).map(Escapes::key) : store.scan(prefix).flatMap(entry -> rows(entry, isJson))) {
            for (Iterator<String> each = lines.iterator(); each.hasNext(); ) {
                dynamo.output.write((each.next() + "\n").getBytes(StandardCharsets.UTF_8));
            }
        }
    }

    private Stream<String> keys(Store<byte[]> store) {
        return prefix.isEmpty() ? store.keys() : store.scan(prefix).map(Entry::key);
    }

    static Stream<String> rows(Entry<byte[]> entry, boolean isJson) {
        if (isJson) {
            return Stream.of(JsonLines.of(entry.key(), entry.read()));
        }
        return displayLines(entry.read()).stream().map(value -> Escapes.key(entry.key()) + "\t" + value);
    }
}

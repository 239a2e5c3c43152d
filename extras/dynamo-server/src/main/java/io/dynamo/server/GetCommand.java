package io.dynamo.server;

import io.dynamo.api.ReadResult;
import io.dynamo.api.Store;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Writes one value to standard output. */
@Command(
        name = "get",
        description = "Shows a value: a record as JSON, other bytes as they are.",
        footer = {"%nExamples:", "  dynamo get players alice", "  dynamo get --raw photos alice > alice.jpg"})
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class GetCommand extends DataCommand {

    @Parameters(index = "1", paramLabel = "KEY", description = "The key.")
    private String key;

    @Option(names = "--raw", description = "Prints the stored bytes, even if they look like a record.")
    private boolean isRaw;

    @Option(
            names = "--sibling",
            paramLabel = "NUMBER",
            description = "Selects one of several concurrent values, numbered from 1.")
    private @Nullable Integer sibling;

    @Override
    @SuppressWarnings("SystemConsoleNull") // where that errs, standard error gets an empty line
    void run(Store<byte[]> store) throws IOException {
        ReadResult<byte[]> read = find(store, key);
        Optional<String> record = isRaw || sibling != null ? Optional.empty() : asRecord(read);
        dynamo.output.write(record.map(json -> (json + "\n").getBytes(StandardCharsets.UTF_8))
                .orElseGet(() -> chosen(read.siblings())));
        if (record.isEmpty() && System.console() != null) {
            // Keeps the prompt off the value's line, without adding a byte to the value.
            dynamo.err().println();
        }
    }

    /** Never joins siblings: the result would look like a single value. */
    private byte[] chosen(List<byte[]> values) {
        if (sibling == null ? values.size() == 1 : sibling >= 1 && sibling <= values.size()) {
            return values.get(sibling == null ? 0 : sibling - 1);
        }
        StringBuilder text =
                new StringBuilder(name + "/" + key + " has these siblings; choose one, or replace them all with put:");
        for (int i = 0; i < values.size(); i++) {
            text.append("\n  --sibling ").append(i + 1).append("  ").append(escaped(values.get(i)));
        }
        throw new IllegalStateException(text.toString());
    }
}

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
    @SuppressWarnings("SystemConsoleNull") // at worst, standard error gets an extra empty line
    void run(Store<byte[]> store) throws IOException {
        ReadResult<byte[]> read = getExisting(store, key);
        Optional<String> recordJson = isRaw || sibling != null ? Optional.empty() : recordAsJson(read);
        dynamo.output.write(recordJson
                .map(json -> (json + "\n").getBytes(StandardCharsets.UTF_8))
                .orElseGet(() -> selectSibling(read.siblings())));
        if (recordJson.isEmpty() && System.console() != null) {
            // Ends the line before the shell's prompt. It goes to standard error, so the value's bytes stay exact.
            dynamo.err().println();
        }
    }

    /** Returns the only value or the one selected by {@code --sibling}. Otherwise fails, and lists the siblings. */
    private byte[] selectSibling(List<byte[]> values) {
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

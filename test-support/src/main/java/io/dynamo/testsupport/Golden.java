package io.dynamo.testsupport;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.spi.WriteBatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.stream.Collectors;

/** Compares results with the files in {@code src/test/resources/golden}; {@code -Dgolden.write=true} rewrites them. */
public final class Golden {
    private static final HexFormat HEX = HexFormat.of();

    private Golden() {}

    /** Checks that the bytes are those of the named file, and returns them. */
    public static byte[] check(String name, byte[] bytes) {
        compare(name + ".hex", HEX.formatHex(bytes));
        return bytes;
    }

    /** Checks the keys and values that a batch puts. */
    public static void check(String name, WriteBatch batch) {
        check(
                name,
                batch.changes().stream()
                        .map(put -> put.space() + " " + HEX.formatHex(put.key()) + " =" + HEX.formatHex(put.value()))
                        .collect(Collectors.joining("\n")));
    }

    public static void check(String name, String text) {
        compare(name + ".txt", text);
    }

    private static void compare(String name, String text) {
        Path file = Path.of("src", "test", "resources", "golden", name);
        try {
            if (Boolean.getBoolean("golden.write")) {
                Files.writeString(file, text.strip() + "\n");
            }
            assertThat(text.strip())
                    .as("%s; a changed encoding needs a new format number, see docs/internals/formats.md", file)
                    .isEqualToNormalizingNewlines(Files.readString(file).strip());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

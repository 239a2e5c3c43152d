package io.dynamo.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;

/** Compares encodings with the files in {@code src/test/resources/golden}; {@code -Dgolden.write=true} writes them anew. */
public final class Golden {
    private Golden() {}

    /** Checks that the bytes are those of the named file, and returns them. */
    public static byte[] check(String name, byte[] bytes) {
        Path file = Path.of("src", "test", "resources", "golden", name + ".hex");
        String hex = HexFormat.of().formatHex(bytes);
        try {
            if (Boolean.getBoolean("golden.write")) {
                Files.writeString(file, hex + "\n");
            }
            assertThat(hex)
                    .as("%s: other bytes need a new format number, see ADR 0054", file)
                    .isEqualTo(Files.readString(file).strip());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes;
    }
}

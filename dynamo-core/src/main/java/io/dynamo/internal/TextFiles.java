package io.dynamo.internal;

import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Reads the text that users supply. It must be UTF-8 without U+0000, and a leading byte order mark is ignored. */
public final class TextFiles {

    private static final char BYTE_ORDER_MARK = '\uFEFF';

    /** Reports text in another encoding. The message names the source and the remedy. */
    public static final class NotUtf8Exception extends IOException {
        private static final long serialVersionUID = 1L;

        private NotUtf8Exception(String source, @Nullable CharacterCodingException cause) {
            super(source + " is not valid UTF-8: save it as UTF-8", cause);
        }
    }

    private TextFiles() {}

    /**
     * Reads a whole file.
     *
     * @throws NotUtf8Exception if the file is not valid UTF-8
     */
    public static String read(Path file) throws IOException {
        return read(Files.newInputStream(file), file.toString());
    }

    /** Reads a whole stream as {@link #reader} does, and closes it. */
    public static String read(InputStream bytes, String source) throws IOException {
        try (Reader in = reader(bytes, source)) {
            return in.readAllAsString();
        }
    }

    /**
     * Decodes a stream. The reader throws {@link NotUtf8Exception} at invalid bytes, and closes the stream with itself.
     *
     * @param source what error messages call the stream, for example the name of its file
     */
    public static Reader reader(InputStream bytes, String source) {
        Reader in = new InputStreamReader(bytes, StandardCharsets.UTF_8.newDecoder());
        return new Reader() {
            private boolean isAtStart = true;

            @Override
            public void close() throws IOException {
                in.close();
            }

            @Override
            public int read(char[] buffer, int offset, int length) throws IOException {
                if (!isAtStart || length == 0) {
                    return decode(buffer, offset, length);
                }
                isAtStart = false;
                int count = decode(buffer, offset, 1);
                return count > 0 && buffer[offset] == BYTE_ORDER_MARK ? decode(buffer, offset, length) : count;
            }

            private int decode(char[] buffer, int offset, int length) throws IOException {
                try {
                    int count = in.read(buffer, offset, length);
                    for (int i = 0; i < count; i++) {
                        if (buffer[offset + i] == 0) { // ASCII in UTF-16 is valid UTF-8, with zeros in between
                            throw new NotUtf8Exception(source, /* cause= */ null);
                        }
                    }
                    return count;
                } catch (CharacterCodingException e) {
                    throw new NotUtf8Exception(source, e);
                }
            }
        };
    }
}

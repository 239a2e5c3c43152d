package io.dynamo.backup;

import java.io.Writer;
import tools.jackson.core.JsonParser;
import tools.jackson.core.util.JsonParserDelegate;

/** Parses one line of a backup in bounded memory: it keeps the start of an overlong string, and skips the rest. */
final class TruncatingParser extends JsonParserDelegate {
    // A tenth of the heap, because a restore holds several copies of a line's values.
    private static final long LINE_CHARS_MAX = Math.min(Runtime.getRuntime().maxMemory() / 10, 1 << 30);

    private final long stringCharsMax;
    private long kept;

    /** A truncated string still stands for more than {@code bytesMax} bytes, whether it is text or Base64. */
    TruncatingParser(JsonParser parser, int bytesMax) {
        super(parser);
        this.stringCharsMax = (bytesMax / 3L + 1) * 4;
    }

    @Override
    public String getString() {
        StringBuilder start = new StringBuilder();
        delegate.readString(new Writer() {
            @Override
            public void write(char[] buffer, int offset, int length) {
                int count = (int) Math.min(length, stringCharsMax - start.length());
                kept += count;
                if (kept > LINE_CHARS_MAX) {
                    throw new IllegalArgumentException("the line is longer than " + LINE_CHARS_MAX
                            + " characters; allowed: values within limits.value, on lines of up to a tenth of the heap"
                            + " (java -Xmx) and at most 1GiB");
                }
                start.append(buffer, offset, count);
            }

            @Override
            public void flush() {}

            @Override
            public void close() {}
        });
        return start.toString();
    }
}

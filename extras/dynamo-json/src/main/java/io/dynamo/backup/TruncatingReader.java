package io.dynamo.backup;

import java.io.IOException;
import java.io.Reader;

/**
 * Passes on one line of a backup, but only the start of an overlong JSON string, so that parsing takes bounded memory.
 * Jackson 3.0 can only read or skip a string as a whole.
 */
final class TruncatingReader extends Reader {
    // A tenth of the heap, because parsing holds several copies of a line in memory.
    private static final long LINE_CHARS_MAX = Math.min(Runtime.getRuntime().maxMemory() / 10, 1 << 30);
    private static final int AFTER_BACKSLASH = -1;

    private final Reader line;
    private final long stringCharsMax;
    private long lineChars;
    private long stringChars; // an escape counts as one
    private boolean isInString;
    private int restOfEscape;

    /** A truncated string still stands for more than {@code bytesMax} bytes, whether it is text or Base64. */
    TruncatingReader(Reader line, int bytesMax) {
        this.line = line;
        this.stringCharsMax = (bytesMax / 3L + 1) * 4;
    }

    @Override
    public int read(char[] buffer, int offset, int length) throws IOException {
        int kept = 0;
        while (kept == 0 && length > 0) {
            int count = line.read(buffer, offset, length);
            if (count < 0) {
                return -1;
            }
            for (int i = offset; i < offset + count; i++) {
                if (keeps(buffer[i])) {
                    buffer[offset + kept++] = buffer[i];
                }
            }
        }
        lineChars += kept;
        if (lineChars > LINE_CHARS_MAX) {
            throw new IllegalArgumentException("the line is longer than " + LINE_CHARS_MAX
                    + " characters; allowed: values within limits.value, on lines of up to a tenth of the heap"
                    + " (java -Xmx) and at most 1GiB");
        }
        return kept;
    }

    private boolean keeps(char c) {
        if (restOfEscape == AFTER_BACKSLASH) {
            restOfEscape = c == 'u' ? 4 : 0;
        } else if (restOfEscape > 0) {
            restOfEscape--;
        } else if (c == '"') {
            isInString = !isInString;
            stringChars = 0;
        } else if (isInString) {
            restOfEscape = c == '\\' ? AFTER_BACKSLASH : 0;
            stringChars++;
        }
        return stringChars <= stringCharsMax;
    }

    /** Leaves the file open for the next line. */
    @Override
    public void close() {}
}

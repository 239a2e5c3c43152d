package io.dynamo.backup;

import io.dynamo.spi.internal.Hashes;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Reader;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.HexFormat;

/** Reads a text line by line without keeping a line in memory: the end of each line is an end of the stream. */
final class HashedLines extends Reader {
    private final BufferedReader text;
    private final MessageDigest digest = Hashes.sha256();
    private final Writer hashed = new OutputStreamWriter(
            new DigestOutputStream(OutputStream.nullOutputStream(), digest), StandardCharsets.UTF_8);
    private MessageDigest beforeLine = Hashes.sha256();
    private boolean isAtEndOfLine = true;

    HashedLines(Reader text) {
        this.text = new BufferedReader(text, BackupWriter.BUFFER_BYTES);
    }

    /** Begins the next line, once the current one has been read. Returns false at the end of the text. */
    boolean next() throws IOException {
        hashed.flush();
        beforeLine = Hashes.copy(digest);
        text.mark(2); // the read may first skip the line feed of a CRLF
        isAtEndOfLine = text.read() < 0;
        text.reset();
        return !isAtEndOfLine;
    }

    /** Returns the SHA-256 of the lines before the current one, with a line feed after each. Call it once per line. */
    String hashOfEarlierLines() {
        return HexFormat.of().formatHex(beforeLine.digest());
    }

    @Override
    public int read(char[] buffer, int offset, int length) throws IOException {
        if (isAtEndOfLine) {
            return -1;
        }
        text.mark(length + 1);
        int count = text.read(buffer, offset, length);
        int inLine = 0;
        while (inLine < count && buffer[offset + inLine] != '\n' && buffer[offset + inLine] != '\r') {
            inLine++;
        }
        hashed.write(buffer, offset, inLine);
        if (inLine != count) {
            text.reset();
            text.skip(inLine);
            text.readLine(); // only the line break is left
            hashed.write('\n');
            isAtEndOfLine = true;
        }
        return isAtEndOfLine && inLine == 0 ? -1 : inLine;
    }

    @Override
    public void close() throws IOException {
        text.close();
    }
}

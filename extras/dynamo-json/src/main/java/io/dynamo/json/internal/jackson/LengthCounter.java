package io.dynamo.json.internal.jackson;

import java.io.IOException;
import java.io.Writer;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/** Measures the JSON of a value without keeping it, because a tree of that JSON may need 50 times the memory. */
public final class LengthCounter extends Writer {
    private long charsLeft;

    private LengthCounter(long charsMax) {
        this.charsLeft = charsMax;
    }

    /** Returns the number of characters of the JSON. Stops counting soon after the given number. */
    public static long length(JsonMapper mapper, Object value, long charsMax) {
        LengthCounter counter = new LengthCounter(charsMax);
        try {
            mapper.writeValue(counter, value);
        } catch (JacksonException e) {
            // Either the counter has stopped, or the real conversion fails too, and reports why.
        }
        return charsMax - counter.charsLeft;
    }

    @Override
    public void write(char[] chars, int offset, int length) throws IOException {
        charsLeft -= length;
        if (charsLeft < 0) {
            throw new IOException("too long");
        }
    }

    @Override
    public void flush() {}

    @Override
    public void close() {}
}

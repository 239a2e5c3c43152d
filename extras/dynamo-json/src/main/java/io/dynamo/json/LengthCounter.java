package io.dynamo.json;

import java.io.IOException;
import java.io.Writer;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/** Measures the JSON of a value without keeping it, because a tree of that JSON may need 50 times the memory. */
final class LengthCounter extends Writer {
    private long charsLeft;

    private LengthCounter(int charsMax) {
        this.charsLeft = charsMax;
    }

    /** Returns whether the JSON has more characters than given. Stops counting at that length. */
    static boolean exceeds(JsonMapper mapper, Object value, int charsMax) {
        LengthCounter counter = new LengthCounter(charsMax);
        try {
            mapper.writeValue(counter, value);
        } catch (JacksonException e) {
            // Either the counter has stopped, or the real conversion fails too, and reports why.
        }
        return counter.charsLeft < 0;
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

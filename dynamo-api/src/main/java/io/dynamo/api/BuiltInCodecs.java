package io.dynamo.api;

import java.nio.charset.StandardCharsets;
import java.util.Objects;

/** Implements the codecs that {@link Codec} offers. */
final class BuiltInCodecs {

    static final Codec<String> UTF8 = new Codec<>() {
        @Override
        public byte[] encode(String value) {
            Objects.requireNonNull(value, "value");
            rejectUnpairedSurrogates(value);
            return value.getBytes(StandardCharsets.UTF_8);
        }

        @Override
        public String decode(byte[] bytes) {
            Objects.requireNonNull(bytes, "bytes");
            return new String(bytes, StandardCharsets.UTF_8);
        }
    };

    static final Codec<byte[]> BYTES = new Codec<>() {
        @Override
        public byte[] encode(byte[] value) {
            Objects.requireNonNull(value, "value");
            return value.clone();
        }

        @Override
        public byte[] decode(byte[] bytes) {
            Objects.requireNonNull(bytes, "bytes");
            return bytes.clone();
        }
    };

    private BuiltInCodecs() {}

    /**
     * Rejects text that would be read back changed, because {@code getBytes} encodes an unpaired surrogate as '?'.
     */
    private static void rejectUnpairedSurrogates(String text) {
        int i = 0;
        while (i < text.length()) {
            int codePoint = text.codePointAt(i);
            if (codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE) {
                throw new IllegalArgumentException("the text has an unpaired surrogate at character " + i
                        + ", which UTF-8 cannot encode: split strings only between code points");
            }
            i += Character.charCount(codePoint);
        }
    }
}

package io.dynamo.api;

import java.util.Objects;
import java.util.function.Function;

/**
 * Encodes the values of a store as bytes and decodes them. The library stores the bytes and never interprets them.
 *
 * <p>Thread: called by many threads at once, never by an I/O thread. Must be deterministic: equal values have equal
 * bytes.
 */
public interface Codec<V> {

    /**
     * Encodes a value.
     *
     * @return a new array with its bytes; the library keeps the array, so do not change it later
     */
    byte[] encode(V value);

    /**
     * Decodes a value.
     *
     * @param bytes the bytes that {@link #encode} returned; do not change them
     */
    V decode(byte[] bytes);

    /** {@return a new codec that calls two functions} Keep it in a constant. */
    static <V> Codec<V> of(Function<V, byte[]> encoder, Function<byte[], V> decoder) {
        Objects.requireNonNull(encoder, "encoder");
        Objects.requireNonNull(decoder, "decoder");
        return new Codec<>() {
            @Override
            public byte[] encode(V value) {
                return encoder.apply(Objects.requireNonNull(value, "value"));
            }

            @Override
            public V decode(byte[] bytes) {
                return decoder.apply(Objects.requireNonNull(bytes, "bytes"));
            }
        };
    }

    /**
     * Returns the codec for text as UTF-8.
     *
     * @return the codec, always the same object
     */
    static Codec<String> utf8() {
        return BuiltInCodecs.UTF8;
    }

    /**
     * Returns the codec for byte arrays, which copies them on the way in and out.
     *
     * @return the codec, always the same object
     */
    static Codec<byte[]> bytes() {
        return BuiltInCodecs.BYTES;
    }
}

package io.dynamo.api;

import java.util.Objects;
import java.util.function.Function;

/**
 * Encodes the values of a store as bytes and decodes them. The library stores the bytes and never interprets them.
 *
 * <p>Implementations must be thread-safe. They must also be deterministic: equal values must encode to equal bytes. A
 * codec is never called on an I/O thread.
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

    /**
     * Creates a codec from an encoding and a decoding function. Keep the codec in a constant, because a store must be
     * reopened with the same instance.
     */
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
     * @return the codec, always the same instance
     */
    static Codec<String> utf8() {
        return BuiltInCodecs.UTF8;
    }

    /**
     * Returns the codec for byte arrays, which copies them on the way in and out.
     *
     * @return the codec, always the same instance
     */
    static Codec<byte[]> bytes() {
        return BuiltInCodecs.BYTES;
    }
}

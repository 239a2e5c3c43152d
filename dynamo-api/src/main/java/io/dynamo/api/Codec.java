package io.dynamo.api;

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

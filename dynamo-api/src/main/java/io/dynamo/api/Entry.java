package io.dynamo.api;

/**
 * A key that a {@linkplain Store#scan scan} has found.
 *
 * @param key the whole key, with its prefix
 * @param read the result of reading the key, which has at least one value and the context for a put or delete
 */
public record Entry<V>(String key, ReadResult<V> read) {}

package io.dynamo.api;

import java.util.Map;

/**
 * The result of {@link Store#getAll}. Each key is in exactly one of the two maps.
 *
 * @param reads the keys that were read, with or without a value, in the order in which they were given
 * @param failures the other keys, each with its reason
 */
public record BulkReadResult<V>(Map<String, ReadResult<V>> reads, Map<String, DynamoException> failures) {}

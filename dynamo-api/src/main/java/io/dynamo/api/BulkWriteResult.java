package io.dynamo.api;

import java.util.Map;

/**
 * The result of {@link Store#putAll}.
 *
 * @param stored the number of entries that were written
 * @param failures the keys that failed, each with its reason and {@linkplain DynamoException#outcome() outcome}. A key
 *     that occurs several times in the stream is listed if its last attempted write failed. Its outcome is unknown if
 *     that write or the previous one has an unknown outcome
 */
public record BulkWriteResult(long stored, Map<String, DynamoException> failures) {}

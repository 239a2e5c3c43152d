package io.dynamo.api;

import java.util.Map;

/**
 * The result of {@link Store#putAll}.
 *
 * @param stored the number of entries that were written
 * @param failures the keys that failed, each with its reason and {@linkplain DynamoException#outcome() outcome}. A key
 *     with several entries is listed if its last attempted entry failed. Its outcome is also unknown if that of the
 *     entry before was
 */
public record BulkWriteResult(long stored, Map<String, DynamoException> failures) {}

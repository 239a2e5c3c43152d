package io.dynamo.core.coordinator;

import java.util.List;

/**
 * Holds a page of the keys of a partition that have a value. It ends at the last key that all asked replicas have
 * reached.
 *
 * @param keys the keys, in the order of their bytes
 * @param after the position after which the next page begins
 * @param more whether there is a next page
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record PartitionKeys(List<byte[]> keys, byte[] after, boolean more) {}

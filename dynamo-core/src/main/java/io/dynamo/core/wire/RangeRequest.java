package io.dynamo.core.wire;

/**
 * Reads the next records of a store in a partition, for a new owner (Dynamo §4.9, §6.2).
 *
 * @param request the request id
 * @param store the store
 * @param partition the partition
 * @param from the range begins with this key of the application; empty for the first range
 * @param timeoutMicros how long the sender waits
 */
@SuppressWarnings("ArrayRecordComponent") // never modified or compared
public record RangeRequest(long request, String store, int partition, byte[] from, long timeoutMicros)
        implements Message.Request {}

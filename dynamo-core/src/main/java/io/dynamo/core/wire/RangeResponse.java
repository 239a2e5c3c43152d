package io.dynamo.core.wire;

import io.dynamo.core.versioning.VersionSet;
import java.util.List;

/**
 * Returns a range of records, tombstones included.
 *
 * @param request the request id
 * @param entries the records, in the order of their keys
 * @param next the key with which the next range begins; empty if this is the last one
 */
@SuppressWarnings("ArrayRecordComponent") // never modified or compared
public record RangeResponse(long request, List<Entry> entries, byte[] next) implements Message.Response {

    /**
     * A key and its record.
     *
     * @param key the application's key
     * @param set its versions, with their values
     */
    @SuppressWarnings("ArrayRecordComponent") // never modified or compared
    public record Entry(byte[] key, VersionSet set) {}

    public RangeResponse {
        entries = List.copyOf(entries);
    }
}

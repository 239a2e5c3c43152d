package io.dynamo.core.wire;

import io.dynamo.core.versioning.VersionSet;
import java.util.List;

/** The messages with which a partition is copied to a new primary (Dynamo §4.9). */
public final class TransferProtocol {
    private TransferProtocol() {}

    /**
     * Reads the next records of a store in a partition, for a new primary (Dynamo §4.9, §6.2).
     *
     * @param from the application key with which the range begins; empty for the first range
     * @param bytesMax the size limit of the range; a larger record is sent alone
     */
    @SuppressWarnings("ArrayRecordComponent") // never modified or compared
    public record RangeRequest(String store, int partition, byte[] from, int bytesMax) implements Message.StoreRequest {

        /** The size limit of any range. */
        public static final int BYTES_MAX = 256 << 10;

        public RangeRequest {
            bytesMax = bytesMax <= 0 ? BYTES_MAX : Math.min(bytesMax, BYTES_MAX);
        }
    }

    /**
     * Returns a range of records, tombstones included.
     *
     * @param entries the records, in the order of their keys
     * @param next the key with which the next range begins; empty if this is the last one
     */
    @SuppressWarnings("ArrayRecordComponent") // never modified or compared
    public record RangeResponse(List<Entry> entries, byte[] next) implements Message.Response {

        /** A key and its record. */
        @SuppressWarnings("ArrayRecordComponent") // never modified or compared
        public record Entry(byte[] key, VersionSet set) {}

        public RangeResponse {
            entries = List.copyOf(entries);
        }
    }
}

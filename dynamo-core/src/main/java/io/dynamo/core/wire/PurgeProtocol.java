package io.dynamo.core.wire;

import io.dynamo.core.merkle.Digest;
import io.dynamo.core.versioning.CausalContext;
import java.util.List;

/** The messages with which the members agree to remove tombstones and obsolete entries of version vectors. */
public final class PurgeProtocol {
    private PurgeProtocol() {}

    /** One step of purging tombstones, or version-vector entries of ended incarnations (traps T12). */
    public record PurgeRequest(Step step, int partition, long epoch, String store, List<Item> items)
            implements Message.StoreRequest {

        /** The maximum number of records in one request. */
        public static final int ITEMS_MAX = 256;

        /** The steps of a purge round. The index in this list is the number in the protocol: append, never reorder. */
        public enum Step {
            /** Asks the owners: is exactly this record on your disk, and old enough? */
            PREPARE,
            /** Asks all members: is no request or hint left that could bring back an older version? */
            QUIESCE,
            /** Asks all members: was no hint stored since the previous step? */
            CONFIRM,
            /** Announces the commit to all members. Each owner purges the record, unless it has changed since. */
            COMMIT
        }

        /**
         * One record to purge or prune.
         *
         * @param key the application's key
         * @param digest the digest of the sender's record; {@link Digest#NONE} if only entries are pruned
         * @param entries the version-vector entries of ended incarnations to prune; empty if the whole record is purged
         */
        @SuppressWarnings("ArrayRecordComponent") // never compared
        public record Item(byte[] key, Digest digest, CausalContext entries) {}

        public PurgeRequest {
            items = List.copyOf(items);
            if (items.isEmpty() || items.size() > ITEMS_MAX) {
                throw new IllegalArgumentException(items.size() + " records to purge; allowed: 1 to " + ITEMS_MAX);
            }
        }
    }

    /**
     * Answers one step of a purge round.
     *
     * @param epoch the number of the latest purge round that the responder has taken part in, this one included
     * @param agreed the indexes of the records in the request that the responder agrees to
     */
    public record PurgeResponse(long epoch, List<Integer> agreed) implements Message.Response {

        public PurgeResponse {
            agreed = List.copyOf(agreed);
        }
    }
}

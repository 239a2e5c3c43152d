package io.dynamo.core.wire;

import io.dynamo.core.merkle.Digest;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.VersionSet;
import java.util.List;

/**
 * The messages with which the members agree to {@linkplain io.dynamo.core.tombstone.Tombstones purge} a deleted key, or
 * to prune a version vector. All members must agree, because a forgotten copy of an old version would otherwise look
 * new and come back.
 */
public final class PurgeProtocol {
    private PurgeProtocol() {}

    /**
     * Runs one step of a purge round for some {@linkplain VersionSet records}.
     *
     * @param epoch the number of the purge round
     */
    public record PurgeRequest(Step step, int partition, long epoch, String store, List<Item> items)
            implements Message.StoreRequest {

        /** The maximum number of records in one request. */
        public static final int ITEMS_MAX = 256;

        /** The steps of a purge round. The index in this list is the number in the protocol: append, never reorder. */
        public enum Step {
            /** Asks the primaries to confirm that they store exactly this record, and that it is old enough. */
            PREPARE,
            /** Asks all members to confirm that no pending request or hint could bring back an older version. */
            QUIESCE,
            /** Asks all members to confirm that they have stored no hint since the previous step. */
            CONFIRM,
            /** Announces the commit to all members. Each primary purges the record, unless it has changed since. */
            COMMIT
        }

        /**
         * One record to purge or prune.
         *
         * @param digest the digest of the sender's record; {@link Digest#NONE} if only entries are pruned
         * @param entries the version-vector entries to prune; empty if the whole record is purged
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

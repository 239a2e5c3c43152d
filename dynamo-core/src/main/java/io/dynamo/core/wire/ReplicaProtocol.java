package io.dynamo.core.wire;

import io.dynamo.api.Outcome;
import io.dynamo.api.ReplicaAnswer;
import io.dynamo.api.WriteId;
import io.dynamo.core.merkle.Digest;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.Dot;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.versioning.WriteCommand;
import java.util.List;
import java.util.Optional;

/** The messages of gets, puts and key listings, between a coordinator and its replicas (Dynamo §4.5). */
public final class ReplicaProtocol {
    private ReplicaProtocol() {}

    /**
     * Reads the versions of a key from one replica (Dynamo §4.5).
     *
     * @param key the application's key
     * @param retried the write that the coordinator mints unless it was minted before; empty for a plain read
     * @param known the digest of versions that the coordinator has already, and need not be sent
     */
    @SuppressWarnings("ArrayRecordComponent") // never modified or compared
    public record GetReplicaRequest(String store, byte[] key, Optional<WriteId> retried, Optional<Digest> known)
            implements Message.KeyRequest {

        /** Creates a plain read. */
        public GetReplicaRequest(String store, byte[] key) {
            this(store, key, Optional.empty(), Optional.empty());
        }
    }

    /**
     * Long-polls a replica until it has a new version of a key (ADR 0059). The replica answers with a {@link
     * GetReplicaResponse} that has its context and no versions. It replaces a long poll with the same request id.
     *
     * @param key the application's key
     * @param seen the context of the versions that are not new
     */
    @SuppressWarnings("ArrayRecordComponent") // never modified or compared
    public record PollKeyRequest(String store, byte[] key, CausalContext seen) implements Message.KeyRequest {}

    /**
     * Long-polls a replica until it has committed a key under a prefix (ADR 0069). The replica answers with a {@link
     * GroupChangesResponse}. It replaces a long poll with the same request id.
     *
     * @param key the prefix, which begins with a group
     * @param cursor the position in the replica's change log after which commits are new
     */
    @SuppressWarnings("ArrayRecordComponent") // never modified or compared
    public record PollGroupRequest(String store, byte[] key, long cursor) implements Message.KeyRequest {}

    /**
     * Returns a page of the keys under a prefix that a replica has committed after a cursor (ADR 0069).
     *
     * @param cursor the cursor for the next request
     * @param isReset whether the request's cursor is not in the replica's log, so that any key may have changed
     */
    public record GroupChangesResponse(long cursor, boolean isReset, List<GroupChangesResponse.Change> changes)
            implements Message.Response {
        public GroupChangesResponse {
            changes = List.copyOf(changes);
        }

        /** A key, with the context and the highest timestamp of its record. */
        public record Change(String key, CausalContext context, long timestamp) {}
    }

    /**
     * Returns a replica's versions of a key.
     *
     * @param set the versions; empty if the replica does not know the key
     * @param minted the dot of the retried write, live or replaced in the set; empty if the replica does not know it
     * @param isKnown whether the replica has exactly the versions that the request calls known; the set is empty then
     */
    public record GetReplicaResponse(VersionSet set, Optional<Dot> minted, boolean isKnown)
            implements Message.Response {

        /** Creates the response to a plain read. */
        public GetReplicaResponse(VersionSet set) {
            this(set, Optional.empty(), false);
        }
    }

    /**
     * Stores versions of a key on one replica, which merges them with its own (Dynamo §4.5).
     *
     * @param key the application's key
     * @param sync whether to sync the write to disk even if the store does not
     * @param truncated version-vector entries to prune after the merge, because the coordinator truncated the vector; empty
     *     in repairs
     * @param hintFor the owners for which the receiver stores a hint (Dynamo §4.6); empty if it stores a record as an
     *     owner
     */
    @SuppressWarnings("ArrayRecordComponent") // never modified or compared
    public record PutReplicaRequest(
            String store, byte[] key, VersionSet set, boolean sync, CausalContext truncated, List<String> hintFor)
            implements Message.KeyRequest {

        /** Creates a request to an owner that prunes nothing. */
        public PutReplicaRequest(String store, byte[] key, VersionSet set, boolean sync) {
            this(store, key, set, sync, CausalContext.EMPTY, List.of());
        }
    }

    /**
     * Acknowledges that the versions are merged and as durable as requested.
     *
     * @param isHint whether they are stored as a hint; one request may ask an owner for a record, and then for a hint
     */
    public record PutReplicaResponse(boolean isHint) implements Message.Response {}

    /**
     * Reads or writes several keys at one of their owners (ADR 0060).
     *
     * @param isWrite whether the owner merges each set; otherwise it only compares the set's context with its own
     * @param sync see {@link PutReplicaRequest}
     */
    public record BatchReplicaRequest(
            String store, boolean isWrite, boolean sync, List<BatchReplicaRequest.Entry> entries)
            implements Message.Request {
        public BatchReplicaRequest {
            entries = List.copyOf(entries);
        }

        /** One key, with the fields of a {@link PutReplicaRequest}. */
        @SuppressWarnings("ArrayRecordComponent") // never modified or compared
        public record Entry(byte[] key, VersionSet set, CausalContext truncated) {}
    }

    /**
     * Answers a batch.
     *
     * @param confirmed per entry, whether the write is acknowledged, or the context of the read covers the owner's.
     *     A write that is not confirmed may still be applied
     */
    public record BatchReplicaResponse(List<Boolean> confirmed) implements Message.Response {
        public BatchReplicaResponse {
            confirmed = List.copyOf(confirmed);
        }
    }

    /**
     * Forwards a write to a node of the preference list, which coordinates it (Dynamo §4.5).
     *
     * @param key the application's key
     */
    @SuppressWarnings("ArrayRecordComponent") // never modified or compared
    public record CoordinatePutRequest(String store, byte[] key, WriteCommand write, Acks quorum)
            implements Message.KeyRequest {

        /**
         * The quorum of a write.
         *
         * @param w the acknowledgements
         * @param pw the number of them that must come from owners, not fallbacks
         * @param durable the number of them that must be synced to disk
         */
        public record Acks(int w, int pw, int durable) {

            public Acks {
                if (w < 1 || pw < 0 || durable < 0) {
                    throw new IllegalArgumentException("w = " + w + ", pw = " + pw + ", durable = " + durable);
                }
            }
        }
    }

    /**
     * The result of a forwarded write.
     *
     * @param reason the failure in words
     * @param outcome whether a failed write may still have been applied
     */
    public record CoordinatePutResponse(
            Failure failure,
            String reason,
            Outcome outcome,
            int required,
            int acknowledged,
            List<ReplicaAnswer> answers,
            Optional<Dot> dot,
            long timestamp)
            implements Message.Response {

        /** The kinds of failure. Their order is part of the protocol: append, never reorder. */
        public enum Failure {
            /** The write succeeded. */
            NONE,
            /** Too few acknowledgements. */
            QUORUM,
            /** The coordinator was overloaded; nothing was applied. */
            OVERLOADED,
            /** The write exceeds a limit of the store. */
            LIMIT,
            /** The coordinator's storage failed. */
            STORAGE,
            /** The receiver is not in the preference list of the key. */
            NOT_COORDINATOR,
            /** The write id is too old, or was used for another key. */
            WRITE_ID,
            /** The receiver's hint storage or write queue is full; nothing was applied. */
            NO_ROOM
        }
    }

    /**
     * Reads a page of the records that a replica stores in a partition.
     *
     * @param prefix the beginning of their keys; empty for all. Only with {@link Detail#VALUES}
     * @param after the last key of the previous page; empty for the first page
     * @param shareBytes limits a request that reads ahead: a larger page is withheld. 0 for no such limit
     */
    @SuppressWarnings("ArrayRecordComponent") // never modified or compared
    public record ScanRequest(String store, int partition, byte[] prefix, byte[] after, Detail detail, int shareBytes)
            implements Message.StoreRequest {

        /** What a page shows of each record. The order is part of the protocol: append, never reorder. */
        public enum Detail {
            /** Like {@link #VERSIONS}, but a record that has only values is not read, and comes without its set. */
            KEYS,
            /** The versions without their values, in the order of the Merkle tree. */
            VERSIONS,
            /** The versions with their values, in the order of the keys. */
            VALUES
        }
    }

    /**
     * Returns a page of records, tombstones included.
     *
     * @param entries the records, in the order that the request's detail defines
     * @param more whether another page follows. Without entries, it means that the page exceeds its share
     */
    public record ScanResponse(List<ScanResponse.Entry> entries, boolean more) implements Message.Response {

        public ScanResponse {
            entries = List.copyOf(entries);
        }

        /**
         * A key and its versions.
         *
         * @param key the application's key
         * @param set the versions; empty if they were not read, as they all have a value
         */
        @SuppressWarnings("ArrayRecordComponent") // never modified or compared
        public record Entry(byte[] key, Optional<VersionSet> set) {}
    }

    /**
     * Refuses a request. The sender must not treat this as a missing value.
     *
     * @param detail the reason in words
     */
    public record Rejection(Reason reason, String detail) implements Message.Response {

        /** The kinds of reasons. Their order is part of the protocol: append, never reorder. */
        public enum Reason {
            /** A reason that this version does not know. */
            OTHER,
            /** The storage of the replica failed. */
            STORAGE_FAILED,
            /** The replica was restarted since the handshake; nothing was applied. */
            STALE_INCARNATION,
            /** The replica has a different placement of keys; nothing was applied. */
            OTHER_PLACEMENT,
            /** The replica is overloaded; nothing was applied. */
            OVERLOADED,
            /** The replica's hint storage is full; nothing was applied. */
            HINTS_FULL,
            /** The replica has lost data and is still copying it back; its state of the key is unknown. */
            RECOVERING
        }
    }
}

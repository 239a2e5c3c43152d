package io.dynamo.core.wire;

import io.dynamo.api.Outcome;
import io.dynamo.api.ReplicaAnswer;
import io.dynamo.api.WriteId;
import io.dynamo.core.merkle.Digest;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.Dot;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.versioning.WriteCommand;
import io.dynamo.spi.internal.ByteStore.Fate;
import io.dynamo.spi.internal.FieldQuery;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/**
 * The messages of gets, puts and key listings, between a coordinator and its replicas (Dynamo §4.5). Keys are the
 * application's, without a storage prefix.
 */
public final class ReplicaProtocol {
    private ReplicaProtocol() {}

    /**
     * Reads the versions of a key from one replica (Dynamo §4.5).
     *
     * @param retried the id of a retried write; empty for a plain read. The coordinator asks whether a version was
     *     already created for that write, so that it does not create a second one
     * @param known the digest of the versions that the coordinator already has, which the replica need not send
     * @param isForMajority whether the read relies on each replica to have all writes that it has acknowledged, as that
     *     of a claim does
     * @param isTakeover whether the sender is the key's sequencer, so that the replica answers only if it no longer is
     */
    @SuppressWarnings("ArrayRecordComponent") // never modified or compared
    public record GetReplicaRequest(
            String store,
            byte[] key,
            Optional<WriteId> retried,
            Optional<Digest> known,
            boolean isForMajority,
            boolean isTakeover)
            implements Message.KeyRequest {

        /** Creates a plain read. */
        public GetReplicaRequest(String store, byte[] key) {
            this(store, key, Optional.empty(), Optional.empty(), /* isForMajority= */ false, /* isTakeover= */ false);
        }

        public static GetReplicaRequest takeover(String store, byte[] key) {
            return new GetReplicaRequest(
                    store, key, Optional.empty(), Optional.empty(), /* isForMajority= */ false, /* isTakeover= */ true);
        }
    }

    /**
     * Long-polls a replica until it has a new version of a key. The replica answers with a {@link GetReplicaResponse}
     * that has its context and no versions. A new long poll replaces one with the same request id.
     *
     * @param seen the causal context of the versions that the caller has already seen
     */
    @SuppressWarnings("ArrayRecordComponent") // never modified or compared
    public record PollKeyRequest(String store, byte[] key, CausalContext seen) implements Message.KeyRequest {}

    /**
     * Long-polls a replica until it has committed a write to a key with a given prefix. The replica answers with a
     * {@link GroupChangesResponse}. A new long poll replaces one with the same request id.
     *
     * @param key the key prefix, which begins with a key group such as <code>{alice}</code>; all keys of a group are in
     *     one partition
     * @param cursor a position in the replica's change log; only later commits are reported
     */
    @SuppressWarnings("ArrayRecordComponent") // never modified or compared
    public record PollGroupRequest(String store, byte[] key, long cursor) implements Message.KeyRequest {}

    /**
     * Returns a page of the keys under a prefix that a replica has committed after a cursor (a position in its change
     * log).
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
     * @param minted the id of the version that the retried write has created, even if that version was overwritten
     *     since; empty if the replica does not know the write
     * @param isKnown whether the replica's versions match the request's {@code known} digest; the set is then empty
     * @param isInDoubt whether the request is for a majority, and the replica may lack writes that it has acknowledged
     */
    public record GetReplicaResponse(VersionSet set, Optional<Dot> minted, boolean isKnown, boolean isInDoubt)
            implements Message.Response {

        /** Creates the response to a plain read. */
        public GetReplicaResponse(VersionSet set) {
            this(set, Optional.empty(), /* isKnown= */ false, /* isInDoubt= */ false);
        }
    }

    /**
     * Stores versions of a key on one replica, which merges them with its own (Dynamo §4.5).
     *
     * @param sync whether to sync the write to disk even if the store's settings do not require it
     * @param truncated version-vector entries to remove after the merge, because the coordinator truncated the vector;
     *     empty in repairs
     * @param hintFor the primaries for which the receiver stores a hint (Dynamo §4.6); empty if it stores a record as a
     *     primary
     */
    @SuppressWarnings("ArrayRecordComponent") // never modified or compared
    public record PutReplicaRequest(
            String store, byte[] key, VersionSet set, boolean sync, CausalContext truncated, List<String> hintFor)
            implements Message.KeyRequest {

        /** Creates a request for a primary, without version-vector entries to remove. */
        public PutReplicaRequest(String store, byte[] key, VersionSet set, boolean sync) {
            this(store, key, set, sync, CausalContext.EMPTY, List.of());
        }
    }

    /**
     * Acknowledges that the versions are merged and as durable as requested.
     *
     * @param isHint whether they are stored as a hint. A primary may be asked to store first a record and then a hint
     *     under one request id, and this flag distinguishes the two responses
     */
    public record PutReplicaResponse(boolean isHint) implements Message.Response {}

    /**
     * Forwards the writes of a batch to a primary. They have the same store and quorum, and none is a retry.
     * The key of the first one selects the lane that receives them.
     *
     * @param isBulk whether they belong to a bulk call, which needs no results
     */
    public record CoordinateBatchRequest(List<CoordinatePutRequest> puts, boolean isBulk)
            implements Message.KeyRequest {
        public CoordinateBatchRequest {
            puts = List.copyOf(puts);
            if (puts.isEmpty()) {
                throw new IllegalArgumentException("a batch without puts");
            }
        }

        @Override
        public String store() {
            return puts.getFirst().store();
        }

        @Override
        public byte[] key() {
            return puts.getFirst().key();
        }
    }

    /** Tells a key's sequencer that the caller will not use its turn. It has no response. */
    @SuppressWarnings("ArrayRecordComponent") // never modified or compared
    public record EndTurnRequest(String store, byte[] key, long caller) implements Message.KeyRequest {}

    /**
     * Answers a forwarded batch.
     *
     * @param fates one per put
     * @param results none, or one per stored put
     */
    public record CoordinateBatchResponse(List<Fate> fates, List<CoordinatePutResponse> results)
            implements Message.Response {
        public CoordinateBatchResponse {
            fates = List.copyOf(fates);
            results = List.copyOf(results);
        }
    }

    /**
     * Reads or writes several keys at one of their primaries.
     *
     * @param isWrite whether the primary merges each set; otherwise it only compares the set's context with its own
     * @param sync whether to sync the writes to disk even if the store's settings do not require it
     */
    public record BatchReplicaRequest(
            String store, boolean isWrite, boolean sync, List<BatchReplicaRequest.Entry> entries)
            implements Message.Request {
        public BatchReplicaRequest {
            entries = List.copyOf(entries);
        }

        /**
         * One key, with the fields of a {@link PutReplicaRequest}.
         *
         * @param wantsSet whether a read asks for the primary's versions, because its coordinator has no copy
         */
        @SuppressWarnings("ArrayRecordComponent") // never modified or compared
        public record Entry(byte[] key, VersionSet set, CausalContext truncated, boolean wantsSet) {}
    }

    /**
     * Answers a batch.
     *
     * @param confirmed one flag per entry. For a write, it means that the write is acknowledged; an unconfirmed write
     *     may still be applied. For a read, it means that the primary has seen no write that the entry's context lacks,
     *     or that it returns its versions
     * @param sets one per entry if any wants its versions, and otherwise none. An older node never sends any, and
     *     confirms such an entry only if it has no versions
     */
    public record BatchReplicaResponse(List<Boolean> confirmed, List<VersionSet> sets) implements Message.Response {
        /** The size of the largest record that a batch returns. */
        public static final int RECORD_BYTES_MAX = 16 << 10;

        public BatchReplicaResponse {
            sets = List.copyOf(sets);
            confirmed = List.copyOf(confirmed);
        }
    }

    /** Forwards a write to a node of the preference list, which coordinates it (Dynamo §4.5). */
    @SuppressWarnings("ArrayRecordComponent") // never modified or compared
    public record CoordinatePutRequest(String store, byte[] key, WriteCommand write, Acks quorum, Sequencing sequencing)
            implements Message.KeyRequest {

        /**
         * The quorum of a write.
         *
         * @param w the number of required acknowledgements
         * @param pw the number of them that must come from primaries, not fallbacks
         * @param durable the number of them that must be synced to disk
         * @param awaitsAll whether the write then waits briefly for the other reachable replicas
         */
        public record Acks(int w, int pw, int durable, boolean awaitsAll) {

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
     * @param reason a description of the failure
     * @param outcome whether a failed write may still have been applied
     * @param dot the id of the version that the write created; empty if there is none
     * @param current the versions of the key, if an update is refused and its caller has the turn
     */
    public record CoordinatePutResponse(
            Failure failure,
            String reason,
            Outcome outcome,
            int required,
            int acknowledged,
            List<ReplicaAnswer> answers,
            Optional<Dot> dot,
            long timestamp,
            Optional<VersionSet> current)
            implements Message.Response {

        /** Creates a response without versions. */
        public CoordinatePutResponse(
                Failure failure,
                String reason,
                Outcome outcome,
                int required,
                int acknowledged,
                List<ReplicaAnswer> answers,
                Optional<Dot> dot,
                long timestamp) {
            this(failure, reason, outcome, required, acknowledged, answers, dot, timestamp, Optional.empty());
        }

        /** Returns the refusal of an update's write. With {@code current} versions, it gives the caller the turn. */
        public static CoordinatePutResponse turnRefused(Optional<VersionSet> current) {
            return new CoordinatePutResponse(
                    Failure.TURN, "", Outcome.NOT_APPLIED, 0, 0, List.of(), Optional.empty(), 0, current);
        }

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
            NO_ROOM,
            /** Another update of the key came first; nothing was applied. */
            TURN
        }
    }

    /**
     * Reads a page of the records that a replica stores in a partition.
     *
     * @param prefix the prefix that the keys must have; empty for all keys. It is allowed only with
     *     {@link Detail#VALUES}
     * @param after the last key of the previous page; empty for the first page
     * @param shareBytes for a prefetched page, its share of the caller's memory budget; 0 for no limit. If the page is
     *     larger, the replica responds without entries
     * @param recordsMax the most records of the page; 0 for the replica's own limit
     * @param query asks for a {@link CandidatesResponse} instead, from this partition and key to the end of the ring. A
     *     node without a complete index responds with a page all the same
     */
    @SuppressWarnings("ArrayRecordComponent") // never modified or compared
    public record ScanRequest(
            String store,
            int partition,
            byte[] prefix,
            byte[] after,
            Detail detail,
            int shareBytes,
            int recordsMax,
            Optional<FieldQuery> query)
            implements Message.StoreRequest {
        public ScanRequest(String store, int partition, byte[] prefix, byte[] after, Detail detail, int shareBytes) {
            this(store, partition, prefix, after, detail, shareBytes, /* recordsMax= */ 0, Optional.empty());
        }

        /** Returns the partition whose lane serves this request. Any lane can answer a query, so queries are spread. */
        public int lanePartition(int partitions) {
            return query.map(asked -> Math.floorMod(asked.json().hashCode(), partitions))
                    .orElse(partition);
        }

        /** What a page shows of each record. The order is part of the protocol: append, never reorder. */
        public enum Detail {
            /** Like {@link #VERSIONS}, but returns only the key of a record in which every version has a value. */
            KEYS,
            /** The versions without their values, in the order of the Merkle tree. */
            VERSIONS,
            /** The versions with their values, in the order of the keys. */
            VALUES
        }
    }

    /**
     * Lists the keys of records and hints that may match a query (ADR 0079).
     *
     * @param positions each key after its partition in two bytes, in ascending order
     * @param more whether further keys follow the last one
     * @param lost the partitions that may lack data, for which this response does not count
     */
    public record CandidatesResponse(List<byte[]> positions, boolean more, BitSet lost) implements Message.Response {
        public CandidatesResponse {
            positions = List.copyOf(positions);
            if ((more && positions.isEmpty()) || positions.stream().anyMatch(one -> one.length <= Character.BYTES)) {
                throw new IllegalArgumentException("a page of candidates lacks a key");
            }
        }
    }

    /**
     * Returns a page of records, tombstones included.
     *
     * @param entries the records, in the order that the request's detail defines
     * @param more whether another page follows. If it is true and there are no entries, the page exceeded the request's
     *     {@code shareBytes}
     */
    public record ScanResponse(List<ScanResponse.Entry> entries, boolean more) implements Message.Response {

        public ScanResponse {
            entries = List.copyOf(entries);
        }

        /**
         * A key and its versions.
         *
         * @param set the versions; empty if only keys were requested and every version has a value
         */
        @SuppressWarnings("ArrayRecordComponent") // never modified or compared
        public record Entry(byte[] key, Optional<VersionSet> set) {}
    }

    /**
     * Refuses a request. The sender must not treat this as a missing value.
     *
     * @param detail a description of the reason
     */
    public record Rejection(Reason reason, String detail) implements Message.Response {

        /** The kinds of reasons. Their order is part of the protocol: append, never reorder. */
        public enum Reason {
            /** A reason that this version does not know. */
            OTHER,
            /** The storage of the replica failed. */
            STORAGE_FAILED,
            /** The replica was restarted since the sender last heard from it; nothing was applied. */
            STALE_INCARNATION,
            /** The replica has a different placement of keys; nothing was applied. */
            OTHER_PLACEMENT,
            /** The replica is overloaded; nothing was applied. */
            OVERLOADED,
            /** The replica's hint storage is full; nothing was applied. */
            HINTS_FULL,
            /** The replica has lost data and is still copying it back; its state of the key is unknown. */
            RECOVERING,
            /** The lane that serves the key is stuck, as in a disk read that hangs; nothing was applied. */
            STUCK
        }
    }
}

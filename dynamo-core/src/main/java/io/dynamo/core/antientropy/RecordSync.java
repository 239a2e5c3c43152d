package io.dynamo.core.antientropy;

import io.dynamo.core.admission.BackgroundMemory;
import io.dynamo.core.admission.BackgroundRateLimiter;
import io.dynamo.core.antientropy.Exchange.Candidate;
import io.dynamo.core.merkle.Digest;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.tombstone.Tombstones;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.wire.MerkleProtocol.CompareRecordRequest;
import io.dynamo.core.wire.MerkleProtocol.CompareRecordResponse;
import io.dynamo.core.wire.Message;
import io.dynamo.core.wire.PurgeProtocol.PurgeRequest;
import io.dynamo.core.wire.PurgeProtocol.PurgeResponse;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaResponse;
import io.dynamo.spi.StorageException;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Repairs the records whose digests differ between this node and a peer, a few at a time. This is the last step of an
 * {@link Exchange}, and each record is tried once. For each record, it:
 *
 * <ol>
 *   <li>reads the record, and stops if its digest now equals the peer's;
 *   <li>sends the version metadata without values, from which the peer determines what each side lacks;
 *   <li>repeats a <em>removal</em> that all members have agreed on but one side has missed, and which a merge would
 *       undo: a {@linkplain Tombstones purge or a prune};
 *   <li>otherwise merges the versions that the peer has returned, and sends the record if the peer wants it.
 * </ol>
 */
final class RecordSync {

    private static final int SLICE_RECORDS = 8;
    /** The most records that one exchange compares at the same time, if all members are near. */
    private static final int COMPARISONS_MAX = 16;
    /** The rate-limit cost of one comparison: the disk block that both nodes read, excluding the record itself. */
    private static final int COMPARE_BYTES = 2_048;

    private final AntiEntropy antiEntropy;
    private final ExchangeCalls requests;
    private final Deque<Candidate> remaining;
    private final Done done;
    // Prevents recursion into resume() when a comparison ends immediately.
    private boolean isResuming;
    private int runningComparisons;
    private long repaired;
    private boolean selfHasAll = true;
    private boolean peerHasAll = true;

    /** Called when all records were compared. */
    interface Done {

        /** Receives whether each side now has all versions that the other had, and the number of repaired records. */
        void done(boolean selfHasAll, boolean peerHasAll, long repaired);
    }

    RecordSync(AntiEntropy antiEntropy, ExchangeCalls requests, Deque<Candidate> candidates, Done done) {
        this.antiEntropy = antiEntropy;
        this.requests = requests;
        this.remaining = candidates;
        this.done = done;
    }

    /** Starts as many comparisons as the limits on concurrency, memory and rate allow, or reports the result. */
    void resume() {
        if (isResuming) {
            return;
        }
        isResuming = true;
        long delayNanos = 0;
        for (int compared = 0;
                compared < SLICE_RECORDS && !remaining.isEmpty() && canStartAnother() && delayNanos == 0;
                compared++) {
            BackgroundMemory.Room room = requests.reserve(limiter().memory());
            if (room == null) {
                delayNanos = BackgroundRateLimiter.WAIT_MIN_NANOS;
            } else if (limiter().tryAcquire(COMPARE_BYTES)) {
                runningComparisons++;
                new Comparison(remaining.remove(), room).start();
            } else {
                requests.release(room);
                delayNanos = limiter().reserveTurn(COMPARE_BYTES);
            }
        }
        isResuming = false;
        if (runningComparisons > 0 || requests.hasEnded()) {
            return;
        }
        if (remaining.isEmpty()) {
            done.done(selfHasAll, peerHasAll, repaired);
        } else {
            // Yield, so that other tasks on this executor run first.
            antiEntropy.lane.schedule(delayNanos, this::resume);
        }
    }

    private BackgroundRateLimiter limiter() {
        return antiEntropy.limiter;
    }

    /** Returns whether another comparison may be in flight. The limit grows with the round-trip time. */
    private boolean canStartAnother() {
        return runningComparisons
                        < COMPARISONS_MAX * antiEntropy.services.routing().windowFactor()
                && !requests.hasEnded();
    }

    /** Compares and repairs one record. Its memory reservation, {@code room}, is held until it finishes. */
    private final class Comparison {

        private final Candidate candidate;
        private final BackgroundMemory.Room room;

        Comparison(Candidate candidate, BackgroundMemory.Room room) {
            this.candidate = candidate;
            this.room = room;
        }

        void start() {
            StoredKey key = candidate.key();
            antiEntropy.replica.readUncached(key, (set, failure) -> {
                if (requests.hasEnded()) {
                    return;
                }
                if (set != null) {
                    room.add(set.encodedBytes());
                }
                if (set == null || !tryRepairDigest(key, set)) {
                    finishIncompleteOnBoth();
                } else if (Digest.of(key.bytes(), set).equals(candidate.theirs())) {
                    finish();
                } else {
                    VersionSet known = set.withoutValues();
                    requests.askOnce(
                            new CompareRecordRequest(key.store(), key.key(), known),
                            response -> onPeerResponse(key, set, response));
                }
            });
        }

        private boolean tryRepairDigest(StoredKey key, VersionSet set) {
            try {
                antiEntropy.trees.repairDigest(key, set);
                return true;
            } catch (StorageException e) {
                return false;
            }
        }

        private void onPeerResponse(StoredKey key, VersionSet known, Message.@Nullable Response response) {
            if (!(response instanceof CompareRecordResponse answer)) {
                finishIncompleteOnBoth();
                return;
            }
            Tombstones.Candidate missedByPeer = antiEntropy.tombstones.findMissedPurge(key, known, answer.set());
            if (!answer.pruned().isEmpty() || (missedByPeer != null && !missedByPeer.isPurge())) {
                // One side has missed a prune. Only that is repaired now; the next exchange compares the versions.
                selfHasAll = false;
                peerHasAll = false;
            }
            if (answer.purged()) {
                applyRemoval(Tombstones.Candidate.toPurge(key, known));
            } else if (!answer.pruned().isEmpty()) {
                // Without a digest, the candidate prunes the entries and keeps the record.
                applyRemoval(new Tombstones.Candidate(key, Digest.NONE, answer.pruned()));
            } else if (missedByPeer != null) {
                sendRemoval(missedByPeer);
            } else if (!answer.set().isEmpty()) {
                mergeFromPeer(key, answer);
            } else if (answer.wanted()) {
                sendToPeer(key);
            } else {
                finish();
            }
        }

        /** Applies a purge or prune that this node has missed. */
        private void applyRemoval(Tombstones.Candidate missed) {
            boolean isRemoved = antiEntropy.tombstones.remove(missed);
            if (isRemoved && !missed.isPurge()) {
                antiEntropy.services.stats().pruned();
            }
            if (isRemoved) {
                finishRepaired();
            } else {
                // Another exchange has done the removal, or the record has changed and the next exchange compares it.
                finish();
            }
        }

        /** Sends the peer the final step of a purge or prune that it has missed. Epoch 0 belongs to no purge round. */
        private void sendRemoval(Tombstones.Candidate missed) {
            StoredKey key = missed.key();
            PurgeRequest.Item item = new PurgeRequest.Item(key.key(), missed.digest(), missed.entries());
            requests.askOnce(
                    new PurgeRequest(PurgeRequest.Step.COMMIT, key.partition(), 0, key.store(), List.of(item)),
                    response -> {
                        if (response instanceof PurgeResponse) {
                            finishRepaired();
                        } else {
                            finishIncompleteOnBoth();
                        }
                    });
        }

        private void mergeFromPeer(StoredKey key, CompareRecordResponse answer) {
            limiter().charge(answer.set().encodedBytes());
            room.add(answer.set().encodedBytes());
            antiEntropy.replica.merge(key, answer.set(), antiEntropy.policy(key.store()), failure -> {
                if (requests.hasEnded()) {
                    return;
                }
                if (failure != null) {
                    finishIncompleteOnBoth();
                } else if (answer.wanted()) {
                    sendToPeer(key);
                } else {
                    finishRepaired();
                }
            });
        }

        /** Sends this node's current record, which includes any versions just merged from the peer. */
        private void sendToPeer(StoredKey key) {
            antiEntropy.replica.readUncached(key, (set, failure) -> {
                if (requests.hasEnded()) {
                    return;
                }
                if (set == null) {
                    finishIncompleteOnPeer();
                    return;
                }
                limiter().charge(set.encodedBytes());
                room.add(set.encodedBytes());
                requests.askOnce(new PutReplicaRequest(key.store(), key.key(), set, /* sync= */ false), response -> {
                    if (response instanceof PutReplicaResponse) {
                        finishRepaired();
                    } else {
                        finishIncompleteOnPeer();
                    }
                });
            });
        }

        private void finishRepaired() {
            repaired++;
            antiEntropy.services.stats().recordExchangeRepair();
            finish();
        }

        private void finishIncompleteOnBoth() {
            selfHasAll = false;
            finishIncompleteOnPeer();
        }

        private void finishIncompleteOnPeer() {
            peerHasAll = false;
            finish();
        }

        private void finish() {
            requests.release(room);
            runningComparisons--;
            resume();
        }
    }
}

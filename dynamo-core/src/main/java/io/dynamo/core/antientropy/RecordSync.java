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
 * Compares the records that differ between two owners, a few at a time: compares their causality first, then sends only
 * the versions that one side lacks. Each record is compared once per exchange, whatever the result.
 */
final class RecordSync {

    private static final int SLICE = 8;
    /** The cost of comparing one record for the rate limit: the block that both read, without the record itself. */
    private static final int COMPARE_BYTES = 2_048;

    private final AntiEntropy antiEntropy;
    private final ExchangeCalls requests;
    private final Deque<Candidate> rest;
    private final Done done;
    private boolean isRunning;
    private int pending;
    private long repaired;
    private boolean isAllHere = true;
    private boolean isAllThere = true;

    /** Called when all records were compared. */
    interface Done {

        /**
         * Ends the step.
         *
         * @param isAllHere whether this node has all versions that the other had
         * @param isAllThere whether the other node has all versions that this one had
         * @param repaired the number of records repaired on one of the two
         */
        void done(boolean isAllHere, boolean isAllThere, long repaired);
    }

    RecordSync(AntiEntropy antiEntropy, ExchangeCalls requests, Deque<Candidate> candidates, Done done) {
        this.antiEntropy = antiEntropy;
        this.requests = requests;
        this.rest = candidates;
        this.done = done;
    }

    void resume() {
        if (isRunning) {
            return;
        }
        isRunning = true;
        long delayNanos = 0;
        for (int compared = 0; compared < SLICE && !rest.isEmpty() && isRoom() && delayNanos == 0; compared++) {
            BackgroundMemory.Room room = requests.reserve(limiter().memory());
            if (room == null) {
                delayNanos = BackgroundRateLimiter.WAIT_MIN_NANOS;
            } else if (limiter().take(COMPARE_BYTES)) {
                pending++;
                new Comparison(rest.remove(), room).start();
            } else {
                requests.release(room);
                delayNanos = limiter().turnNanos(COMPARE_BYTES);
            }
        }
        isRunning = false;
        if (pending > 0 || requests.hasEnded()) {
            return;
        }
        if (rest.isEmpty()) {
            done.done(isAllHere, isAllThere, repaired);
        } else {
            // Let the lane's other tasks run first.
            antiEntropy.lane.schedule(delayNanos, this::resume);
        }
    }

    private BackgroundRateLimiter limiter() {
        return antiEntropy.limiter;
    }

    private boolean isRoom() {
        return pending
                        < antiEntropy.services.settings().antiEntropy().objectsMax()
                                * antiEntropy.services.routing().windowFactor()
                && !requests.hasEnded();
    }

    /** Compares one record. The memory for its copies is reserved until the end. */
    private final class Comparison {

        private final Candidate candidate;
        private final BackgroundMemory.Room room;

        Comparison(Candidate candidate, BackgroundMemory.Room room) {
            this.candidate = candidate;
            this.room = room;
        }

        void start() {
            StoredKey key = candidate.key();
            antiEntropy.replica.inspect(key, (set, failure) -> {
                if (requests.hasEnded()) {
                    return;
                }
                if (set != null) {
                    room.add(set.encodedBytes());
                }
                if (set == null || !isMended(key, set)) {
                    failedHere();
                } else if (Digest.of(key.bytes(), set).equals(candidate.theirs())) {
                    next();
                } else {
                    VersionSet known = set.withoutValues();
                    requests.once(
                            new CompareRecordRequest(key.store(), key.key(), known),
                            response -> compared(key, set, response));
                }
            });
        }

        private boolean isMended(StoredKey key, VersionSet set) {
            try {
                antiEntropy.trees.repair(key, set);
                return true;
            } catch (StorageException e) {
                return false;
            }
        }

        private void compared(StoredKey key, VersionSet known, Message.@Nullable Response response) {
            if (!(response instanceof CompareRecordResponse answer)) {
                failedHere();
                return;
            }
            Tombstones.Candidate missed = antiEntropy.tombstones.missed(key, known, answer.set());
            if (!answer.pruned().isEmpty() || (missed != null && !missed.isPurge())) {
                // Only vector entries are removed now: the next exchange compares the versions.
                isAllHere = false;
                isAllThere = false;
            }
            if (answer.purged()) {
                remove(Tombstones.Candidate.toPurge(key, known));
            } else if (!answer.pruned().isEmpty()) {
                remove(new Tombstones.Candidate(key, Digest.NONE, answer.pruned()));
            } else if (missed != null) {
                sendRemoval(missed);
            } else if (!answer.set().isEmpty()) {
                take(key, answer);
            } else if (answer.wanted()) {
                give(key);
            } else {
                next();
            }
        }

        /** This node has missed the removal of a tombstone or of vector entries: removes them. */
        private void remove(Tombstones.Candidate missed) {
            boolean isRemoved = antiEntropy.tombstones.remove(missed);
            if (isRemoved && !missed.isPurge()) {
                antiEntropy.services.stats().pruned();
            }
            if (isRemoved) {
                isRepaired();
            } else {
                // Another exchange was faster, or the record has changed, which the next exchange sees.
                next();
            }
        }

        /** The other node has missed the removal: sends the purge request again. */
        private void sendRemoval(Tombstones.Candidate missed) {
            StoredKey key = missed.key();
            PurgeRequest.Item item = new PurgeRequest.Item(key.key(), missed.digest(), missed.entries());
            requests.once(
                    new PurgeRequest(PurgeRequest.Step.COMMIT, key.partition(), 0, key.store(), List.of(item)),
                    response -> {
                        if (response instanceof PurgeResponse) {
                            isRepaired();
                        } else {
                            failedHere();
                        }
                    });
        }

        private void take(StoredKey key, CompareRecordResponse answer) {
            limiter().pay(answer.set().encodedBytes());
            room.add(answer.set().encodedBytes());
            antiEntropy.replica.merge(key, answer.set(), antiEntropy.policy(key.store()), failure -> {
                if (requests.hasEnded()) {
                    return;
                }
                if (failure != null) {
                    failedHere();
                } else if (answer.wanted()) {
                    give(key);
                } else {
                    isRepaired();
                }
            });
        }

        /** Sends the merged record, so that the other node need not be asked again. */
        private void give(StoredKey key) {
            antiEntropy.replica.inspect(key, (set, failure) -> {
                if (requests.hasEnded()) {
                    return;
                }
                if (set == null) {
                    failedThere();
                    return;
                }
                limiter().pay(set.encodedBytes());
                room.add(set.encodedBytes());
                requests.once(new PutReplicaRequest(key.store(), key.key(), set, false), response -> {
                    if (response instanceof PutReplicaResponse) {
                        isRepaired();
                    } else {
                        failedThere();
                    }
                });
            });
        }

        private void isRepaired() {
            repaired++;
            antiEntropy.services.stats().repairedByExchange();
            next();
        }

        private void failedHere() {
            isAllHere = false;
            failedThere();
        }

        private void failedThere() {
            isAllThere = false;
            next();
        }

        private void next() {
            requests.release(room);
            pending--;
            resume();
        }
    }
}

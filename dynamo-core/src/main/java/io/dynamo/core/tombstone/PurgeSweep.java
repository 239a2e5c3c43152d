package io.dynamo.core.tombstone;

import io.dynamo.core.tombstone.DueQueue.Due;
import io.dynamo.core.tombstone.Tombstones.Candidate;
import io.dynamo.core.wire.PurgeProtocol.PurgeRequest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * {@linkplain Tombstones Purges} all tombstones and obsolete version-vector entries of a partition that were due at the
 * start of the sweep. It reads the queue of due records page by page, splits each page into batches, and runs one
 * {@link PurgeRound} per batch, in which all members must agree to the removal.
 *
 * <p>Once the members have agreed, a round spends most of its time waiting for old messages to expire. The next round
 * starts as soon as that wait begins, so a sweep takes little longer than one round. Not thread-safe.
 */
final class PurgeSweep {

    private static final int BYTES_MAX = 32 << 10;

    private final PurgeLane purgeLane;
    private final int partition;
    private final long dueMillis;
    private final Consumer<List<String>> done;
    private final Deque<List<Candidate>> batches = new ArrayDeque<>();
    private final SortedSet<String> blockedBy = new TreeSet<>();
    // The queue entry after which the next page begins; null before the first page and after the last one.
    private @Nullable Due last;
    // The candidates read since the members last agreed to any. If they refuse as many as fit into a full page, they
    // would probably refuse the next ones too. Pages are much shorter on a slow disk.
    private int readSinceAgreement;
    private boolean wantsPage = true;
    // The number of running rounds, plus one while the sweep is still starting new ones.
    private int pending = 1;

    /**
     * @param done receives the members that did not agree to all records
     */
    PurgeSweep(PurgeLane purgeLane, int partition, long dueMillis, Consumer<List<String>> done) {
        this.purgeLane = purgeLane;
        this.partition = partition;
        this.dueMillis = dueMillis;
        this.done = done;
    }

    /** Starts the next round when the node's limit on concurrent polls allows it. */
    void startNextRound() {
        if (batches.isEmpty() && !wantsPage) {
            countDown();
            return;
        }
        purgeLane.limits.polls.start(PurgeRequest.ITEMS_MAX, purgeLane.services.lane(), release -> {
            startRound();
            release.run();
        });
    }

    private void startRound() {
        if (purgeLane.isClosed() || !purgeLane.mayStartRound(partition)) {
            countDown();
        } else if (purgeLane.limits.isFull()) {
            purgeLane.schedule(PurgeLane.SECOND_NANOS, this::startNextRound);
        } else if (!batches.isEmpty() || readPage()) {
            new RunningRound().start(batches.remove());
        } else {
            countDown();
        }
    }

    /** Splits the next page into batches of one store and a limited size; returns whether there are any. */
    private boolean readPage() {
        Tombstones.Page page = purgeLane.readDuePage(partition, dueMillis, last, PurgeRequest.ITEMS_MAX);
        last = page.last();
        readSinceAgreement += page.candidates().size();
        wantsPage = last != null && readSinceAgreement < PurgeRequest.ITEMS_MAX;
        List<Candidate> batch = new ArrayList<>();
        int bytes = 0;
        for (Candidate candidate : page.candidates().stream()
                .sorted(Comparator.comparing(candidate -> candidate.key().store()))
                .toList()) {
            int size = candidate.bytes();
            if (batch.isEmpty()
                    || bytes + size > BYTES_MAX
                    || !candidate.key().store().equals(batch.get(0).key().store())) {
                batch = new ArrayList<>();
                batches.add(batch);
                bytes = 0;
            }
            batch.add(candidate);
            bytes += size;
        }
        return !batches.isEmpty();
    }

    private void countDown() {
        if (--pending == 0) {
            done.accept(List.copyOf(blockedBy));
        }
    }

    /** Tracks one round, and starts the next one when this one begins to wait or ends before that. */
    private final class RunningRound {

        private boolean hasWaited;

        void start(List<Candidate> batch) {
            pending++;
            purgeLane.startRound(batch, batches::addFirst, this::onWaiting, this::onEnded);
        }

        private void onWaiting() {
            hasWaited = true;
            readSinceAgreement = 0;
            wantsPage = last != null;
            startNextRound();
        }

        private void onEnded(List<String> refusing) {
            if (blockedBy.addAll(refusing)) {
                // Report them now: rounds time out one after another, so the sweep may not end for a long time.
                purgeLane.blockedBy(partition, List.copyOf(blockedBy));
            }
            if (!hasWaited) {
                startNextRound();
            }
            countDown();
        }
    }
}

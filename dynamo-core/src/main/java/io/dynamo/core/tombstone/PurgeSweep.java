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
 * Purges all records of a partition that were due at one time, in as many rounds as that takes. A round starts as soon
 * as the previous one waits, so a sweep takes little more than one wait, however many records it has. Confined to the
 * lane.
 */
final class PurgeSweep {

    private static final int BYTES_MAX = 32 << 10;

    private final PurgeLane purgeLane;
    private final int partition;
    private final long dueMillis;
    private final Consumer<List<String>> done;
    private final Deque<List<Candidate>> batches = new ArrayDeque<>();
    private final SortedSet<String> blockedBy = new TreeSet<>();
    private @Nullable Due last;
    // The next page is read only if the members agreed to some of this one. Otherwise they would refuse it, too.
    private boolean wantsPage = true;
    // The number of running rounds, plus one while the sweep is still starting new ones.
    private int open = 1;

    /**
     * @param done receives the members that did not agree to all records
     */
    PurgeSweep(PurgeLane purgeLane, int partition, long dueMillis, Consumer<List<String>> done) {
        this.purgeLane = purgeLane;
        this.partition = partition;
        this.dueMillis = dueMillis;
        this.done = done;
    }

    /** Starts the next round when the node has room for it. */
    void next() {
        if (batches.isEmpty() && !wantsPage) {
            endOne();
            return;
        }
        purgeLane.limits.polls.start(PurgeRequest.ITEMS_MAX, purgeLane.services.lane(), release -> {
            startRound();
            release.run();
        });
    }

    private void startRound() {
        if (purgeLane.isClosed() || !purgeLane.leads(partition)) {
            endOne();
        } else if (purgeLane.limits.isFull()) {
            purgeLane.later(PurgeLane.SECOND_NANOS, this::next);
        } else if (!batches.isEmpty() || readPage()) {
            new Turn().start(batches.remove());
        } else {
            endOne();
        }
    }

    /** Splits the next page into batches of one store and a limited size; returns whether there are any. */
    private boolean readPage() {
        Tombstones.Page page = purgeLane.due(partition, dueMillis, last, PurgeRequest.ITEMS_MAX);
        last = page.last();
        wantsPage = false;
        List<Candidate> batch = new ArrayList<>();
        int bytes = 0;
        for (Candidate one : page.candidates().stream()
                .sorted(Comparator.comparing(one -> one.key().store()))
                .toList()) {
            int size = one.bytes();
            if (batch.isEmpty()
                    || bytes + size > BYTES_MAX
                    || !one.key().store().equals(batch.get(0).key().store())) {
                batch = new ArrayList<>();
                batches.add(batch);
                bytes = 0;
            }
            batch.add(one);
            bytes += size;
        }
        return !batches.isEmpty();
    }

    private void endOne() {
        if (--open == 0) {
            done.accept(List.copyOf(blockedBy));
        }
    }

    /** Follows one round, and lets the next one start when it waits or has failed. */
    private final class Turn {

        private boolean hasWaited;

        void start(List<Candidate> batch) {
            open++;
            purgeLane.startRound(batch, this::waiting, this::ended);
        }

        private void waiting() {
            hasWaited = true;
            wantsPage = last != null;
            next();
        }

        private void ended(List<String> refusing) {
            if (blockedBy.addAll(refusing)) {
                // Rounds that time out end one after another, so the end of the sweep may be far away.
                purgeLane.blockedBy(partition, List.copyOf(blockedBy));
            }
            if (!hasWaited) {
                next();
            }
            endOne();
        }
    }
}

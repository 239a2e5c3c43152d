package io.dynamo.core.tombstone;

import io.dynamo.core.admission.WorkWindow;
import io.dynamo.core.runtime.NodeServices;
import io.dynamo.core.tombstone.Tombstones.Candidate;
import io.dynamo.core.wire.PurgeProtocol.PurgeRequest;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Bounds the work that a node has in flight to drop expired values and to {@linkplain Tombstones purge} tombstones in
 * {@link PurgeRound}s. Amounts are weights, and a small record weighs 1. Thread-safe.
 */
public final class PurgeLimits {

    /** A record has a weight of 1, plus 1 for each multiple of this size in its key and version-vector entries. */
    private static final int RECORD_BYTES = 128;

    /** The messages and syncs of a round cost about as much as this many records. */
    private static final int ROUND_WEIGHT = 8;

    /** Limits the memory of running rounds to about 60 MB, which allows about 10,000 purges per second. */
    private static final int RUNNING_MAX = 1_024 * PurgeRequest.ITEMS_MAX;

    /** Limits the work that needs no other member. It is separate so that an unresponsive member cannot block it. */
    final WorkWindow local;

    /** Limits the steps of rounds that are waiting for responses. */
    final WorkWindow polls;

    /** The weight of all running rounds, including those that wait for old messages to expire. */
    final AtomicInteger running = new AtomicInteger();

    public PurgeLimits(NodeServices node) {
        this.local = new WorkWindow(node, ExpiringValues.PAGE);
        this.polls = new WorkWindow(node, 2 * PurgeRequest.ITEMS_MAX);
    }

    /** Returns whether the next round has to wait for the end of another one. */
    boolean isFull() {
        return running.get() >= RUNNING_MAX;
    }

    static int weight(List<Candidate> batch) {
        return ROUND_WEIGHT
                + batch.stream().mapToInt(one -> 1 + one.bytes() / RECORD_BYTES).sum();
    }
}

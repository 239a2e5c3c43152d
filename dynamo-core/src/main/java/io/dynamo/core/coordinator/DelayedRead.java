package io.dynamo.core.coordinator;

import io.dynamo.core.peer.Peer;
import io.dynamo.core.peer.PendingRequest;
import io.dynamo.core.replica.StorePolicy;
import io.dynamo.core.wire.Message;
import java.util.function.Consumer;

/**
 * Delays a read on a node that has just started, until the node {@linkplain WriteHolders#areUnknown knows} which members
 * hold writes for handoff (ADR 0076). The read keeps at least half of its timeout.
 */
final class DelayedRead extends PendingRequest {
    private static final long CHECK_NANOS = 10_000_000;

    private final Coordinator coordinator;
    private final StorePolicy store;
    private final int partition;
    private final ReadPlan plan;
    private final Consumer<ReadPlan> read;

    /** Calls {@code read} with the remaining time, even if the node closes. */
    DelayedRead(Coordinator coordinator, StorePolicy store, int partition, ReadPlan plan, Consumer<ReadPlan> read) {
        super(coordinator.requests(), plan.timeoutNanos() / 2);
        this.coordinator = coordinator;
        this.store = store;
        this.partition = partition;
        this.plan = plan;
        this.read = read;
    }

    void start() {
        requests.add(this);
        wakeIn(CHECK_NANOS);
    }

    @Override
    protected void onResponse(Peer from, Message.Response response) {
        // It sends no request.
    }

    @Override
    protected void onWake(long nowNanos) {
        if (nowNanos < deadlineNanos && coordinator.areHoldersUnknown(store.name(), partition, plan.r())) {
            wakeIn(CHECK_NANOS);
        } else {
            release();
        }
    }

    @Override
    public void onClose() {
        release();
    }

    private void release() {
        requests.remove(this);
        read.accept(plan.withTimeout(Math.max(1, plan.timeoutNanos() - elapsedNanos())));
    }
}

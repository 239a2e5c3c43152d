package io.dynamo.client;

import io.dynamo.client.proto.AdminGrpc;
import io.dynamo.client.proto.HealthRequest;
import io.dynamo.client.proto.HealthResponse;
import io.dynamo.spi.Address;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Measures the pause of a {@linkplain SlowNodes slow node}. After a long one, it probes the node every 50 ms until it has
 * recovered, so that no call of the application has to find the next pause. It measures in its own ticks, so a pause of
 * the client is not blamed on the node. Confined to the event loop.
 */
final class PauseProbe implements StreamObserver<HealthResponse> {

    private static final long TICK_MILLIS = 50;
    /** Finds every pause of 250 ms, so that calls avoid all pauses that would break the paper's 300 ms (§2.2). */
    private static final int LONG_PAUSE_TICKS = 4;

    private static final long TIMEOUT_SECONDS = 10;

    private final Channels channels;
    private final Address node;
    private boolean isOpen;
    private long sentNanos;
    private long endedNanos = System.nanoTime() - TimeUnit.SECONDS.toNanos(1);
    // The round trip of the fastest probe, so that distance is no pause; 0 before the first answer.
    private long fastestNanos;
    private int overdueTicks;

    PauseProbe(Channels channels, Address node) {
        this.channels = channels;
        this.node = node;
    }

    void scheduleTick() {
        try {
            var unused = channels.loop().schedule(this::tick, TICK_MILLIS, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            // The client is closing.
        }
    }

    private void tick() {
        SlowNodes slowNodes = channels.slowNodes;
        long now = System.nanoTime();
        if (slowNodes.forgetIfRecovered(node, now)) {
            return;
        }
        scheduleTick();
        // A short pause gets only one probe, because the many clients of a busy node all see such pauses.
        if (!isOpen && (slowNodes.hasLongPause(node, now) || slowNodes.nanosSincePause(node, endedNanos) < 0)) {
            isOpen = true;
            sentNanos = now;
            AdminGrpc.newStub(channels.channelTo(node))
                    .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .health(HealthRequest.getDefaultInstance(), this);
        } else if (isOpen
                && now - sentNanos - fastestNanos
                        >= Math.min(slowNodes.overdueNanos(false), slowNodes.overdueNanos(true))) {
            slowNodes.markSlow(node, now);
            if (++overdueTicks >= LONG_PAUSE_TICKS) {
                slowNodes.recordLongPause(node, now, /* isNew= */ overdueTicks == LONG_PAUSE_TICKS);
            }
        }
    }

    @Override
    public void onNext(HealthResponse response) {
        long nanos = System.nanoTime() - sentNanos;
        fastestNanos = fastestNanos == 0 ? nanos : Math.min(fastestNanos, nanos);
        overdueTicks = 0;
    }

    @Override
    public void onError(Throwable thrown) {
        onCompleted();
    }

    @Override
    public void onCompleted() {
        isOpen = false;
        endedNanos = System.nanoTime();
    }
}

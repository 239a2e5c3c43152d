package io.dynamo.client;

import io.dynamo.client.proto.AdminGrpc;
import io.dynamo.client.proto.HealthRequest;
import io.dynamo.client.proto.HealthResponse;
import io.dynamo.spi.Address;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Probes a {@linkplain SlowNodes slow node} every 50 ms until it has recovered, so that no call of the application has
 * to find its next pause. It measures a pause in its own ticks, so a pause of the client is not blamed on the node.
 * Confined to the event loop.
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
        if (!isOpen) {
            isOpen = true;
            sentNanos = now;
            AdminGrpc.newStub(channels.channelTo(node))
                    .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .health(HealthRequest.getDefaultInstance(), this);
        } else if (now - sentNanos - fastestNanos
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
        isOpen = false;
    }

    @Override
    public void onCompleted() {
        isOpen = false;
    }
}

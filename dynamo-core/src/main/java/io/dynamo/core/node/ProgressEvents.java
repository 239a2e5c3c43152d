package io.dynamo.core.node;

import io.dynamo.api.inspect.NodeEvent.RecoveryChanged;
import io.dynamo.api.inspect.NodeEvent.ThrottleChanged;
import io.dynamo.core.events.EventSink;

/**
 * Emits events when the rate of background work or the progress of recovery has changed. Both can change with every
 * request, so they are sampled once per heartbeat. If nobody listens, the change is emitted at a later sample.
 *
 * <p>Thread-safe; two concurrent checks may both emit.
 */
final class ProgressEvents {

    private final EventSink events;
    private volatile double share = 1; // the fraction of the full background rate, as last emitted
    private volatile int partitionsLeft;

    ProgressEvents(EventSink events) {
        this.events = events;
    }

    void emitChanges(double shareNow, int partitionsLeftNow) {
        if (share != shareNow
                && events.emit(ThrottleChanged.class, (node, at) -> new ThrottleChanged(node, at, shareNow))) {
            share = shareNow;
        }
        if (partitionsLeft != partitionsLeftNow
                && events.emit(RecoveryChanged.class, (node, at) -> new RecoveryChanged(node, at, partitionsLeftNow))) {
            partitionsLeft = partitionsLeftNow;
        }
    }
}

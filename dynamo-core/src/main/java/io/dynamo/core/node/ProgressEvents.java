package io.dynamo.core.node;

import io.dynamo.api.inspect.NodeEvent.RecoveryChanged;
import io.dynamo.api.inspect.NodeEvent.ThrottleChanged;
import io.dynamo.core.events.EventSink;

/**
 * Emits events for the rate of background work and the progress of recovery. Checks with each heartbeat, as both may
 * change with every partition or request. A change that had no listener is emitted to the first one.
 *
 * <p>Thread-safe; two concurrent checks may both emit.
 */
final class ProgressEvents {

    private final EventSink events;
    private volatile double share = 1;
    private volatile int partitionsLeft;

    ProgressEvents(EventSink events) {
        this.events = events;
    }

    void look(double shareNow, int partitionsLeftNow) {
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

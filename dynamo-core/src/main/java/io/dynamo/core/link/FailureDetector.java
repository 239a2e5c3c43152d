package io.dynamo.core.link;

import io.dynamo.api.inspect.NodeEvent.MemberChanged;
import io.dynamo.core.events.EventSink;
import io.dynamo.proto.MemberStatus.State;
import java.util.Collection;
import java.util.function.Consumer;

/**
 * Suspects members that do not answer requests and probes (Dynamo §4.8.3). Each node decides for itself, from its own
 * requests, and does not share its verdict. A suspected member is asked last, but never excluded.
 *
 * <p>Not thread-safe: calls must not overlap.
 */
public final class FailureDetector {

    private final EventSink events;
    private final DetectorState.DetectorLimits limits;
    private final Consumer<PeerLink> prober;

    public FailureDetector(DetectorState.DetectorLimits limits, EventSink events, Consumer<PeerLink> prober) {
        this.events = events;
        this.limits = limits;
        this.prober = prober;
    }

    /** Updates the state of all members. */
    public void update(Collection<PeerLink> links, long nowNanos) {
        for (PeerLink link : links) {
            if (!link.isSelf()) {
                update(link, nowNanos);
            }
        }
    }

    /** Restarts all timeouts after a pause of this node, which may have made it miss answers. */
    public void onLocalPause(Collection<PeerLink> links, long nowNanos) {
        for (PeerLink link : links) {
            link.responses().restartTimeout(nowNanos);
        }
    }

    private void update(PeerLink link, long nowNanos) {
        DetectorState before = link.state();
        DetectorState next = before.next(link.observations(nowNanos), limits);
        if (next == before) {
            return;
        }
        if (next.state() == State.SUSPECTED && before.state() == State.UP) {
            link.responses().forgetAnswers();
        }
        link.setDetectorState(next);
        if (next.state() != before.state()) {
            events.emit(
                    MemberChanged.class,
                    (node, at) -> new MemberChanged(node, at, link.id(), before.state(), next.state(), next.reason()));
        }
        if (next.probes() > before.probes()) {
            prober.accept(link);
        }
    }
}

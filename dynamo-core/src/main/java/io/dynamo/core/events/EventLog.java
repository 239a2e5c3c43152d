package io.dynamo.core.events;

import io.dynamo.api.inspect.NodeEvent.MemberChanged;
import io.dynamo.internal.runtime.NodeRuntime;
import io.dynamo.proto.MemberStatus.State;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the log lines about events that an operator should know of.
 *
 * <p>Not thread-safe: all member events are emitted on the control {@linkplain io.dynamo.core.runtime.Lane lane}.
 */
public final class EventLog {

    private static final Logger LOG = LoggerFactory.getLogger(EventLog.class);
    private static final long FLAPPING_WINDOW_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int FLAPPING_SUSPICIONS = 3;

    private final NodeRuntime runtime;
    // For each member, the recent times at which the failure detector suspected it of being down.
    private final Map<String, Deque<Long>> suspicionTimes = new TreeMap<>();

    /** Creates the log of a node; {@code runtime} provides the clock. */
    public EventLog(NodeRuntime runtime) {
        this.runtime = runtime;
    }

    /** Logs the events of the node from now on. */
    public void subscribeTo(EventSink events) {
        events.subscribe(MemberChanged.class, this::onMemberChanged);
    }

    private void onMemberChanged(MemberChanged event) {
        if (event.from() == State.UP && event.to() == State.SUSPECTED) {
            LOG.info(
                    "node {}: {} is suspected, so requests try it last: {}",
                    event.node(),
                    event.member(),
                    event.reason());
            warnIfFlapping(event);
        } else if ((event.from() == State.SUSPECTED || event.from() == State.PROBING) && event.to() == State.UP) {
            LOG.info("node {}: {} answers again", event.node(), event.member());
        }
    }

    private void warnIfFlapping(MemberChanged event) {
        long nowNanos = runtime.nanoTime();
        Deque<Long> times = suspicionTimes.computeIfAbsent(event.member(), id -> new ArrayDeque<>());
        times.removeIf(time -> nowNanos - time > FLAPPING_WINDOW_NANOS);
        times.add(nowNanos);
        if (times.size() >= FLAPPING_SUSPICIONS) {
            times.clear();
            LOG.warn(
                    "node {}: {} stopped responding {} times within a minute and came back each"
                            + " time: check it for long pauses, a slow disk or a bad network",
                    event.node(),
                    event.member(),
                    FLAPPING_SUSPICIONS);
        }
    }
}

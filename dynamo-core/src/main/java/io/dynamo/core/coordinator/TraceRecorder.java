package io.dynamo.core.coordinator;

import io.dynamo.api.ReplicaAnswer;
import io.dynamo.api.ReplicaAnswer.Status;
import io.dynamo.api.Trace;
import io.dynamo.api.Trace.Kind;
import io.dynamo.api.WriteId;
import io.dynamo.api.inspect.NodeEvent;
import io.dynamo.api.inspect.NodeEvent.Operation;
import io.dynamo.core.events.EventSink;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.replica.RecordEvents;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.VersionSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Records the messages of one request for its {@link Trace}. Times are nanoseconds since the request began. */
final class TraceRecorder {

    private static final long NEVER = -1;

    private final String self;
    private final boolean isForCaller;
    private final List<TracedCall> tracedCalls = new ArrayList<>(4);
    private List<String> preferenceList = List.of();
    private int n;
    private int required;
    private long quorumNanos;
    // Why the next message is sent, unless it is one of the request's first messages.
    private String reason = "";
    private String problem = "";
    private VersionSet sending = VersionSet.EMPTY;
    private String coordinator;

    /** A message and its answer. */
    private static final class TracedCall {
        final String from;
        final String to;
        final Kind kind;
        final long sentNanos;
        final String detail;
        List<String> hintFor;
        // For a read, the versions in the response; otherwise those in the request.
        VersionSet versions = VersionSet.EMPTY;
        boolean isLost;
        // Sent by the coordinator of a forwarded write. This node may never learn of its answer, even if one came.
        boolean isForeign;
        long answeredNanos = NEVER;
        Kind answer = Kind.ANSWER;
        String answerDetail = "";

        TracedCall(String from, String to, Kind kind, long sentNanos, List<String> hintFor, String detail) {
            this.from = from;
            this.to = to;
            this.kind = kind;
            this.sentNanos = sentNanos;
            this.hintFor = hintFor;
            this.detail = detail;
        }

        /** Adds the message and its answer, if any. The message is assumed to arrive after half of the round trip. */
        void addTo(List<Trace.Message> messages, boolean isOver) {
            boolean isAnswered = answeredNanos != NEVER;
            long arrivedNanos = isAnswered ? sentNanos + (answeredNanos - sentNanos) / 2 : sentNanos;
            // A node's request to itself is never lost, though its disk may be slow.
            boolean expectsAnswer = !isForeign && !from.equals(to) && kind != Kind.REPAIR;
            boolean isUnanswered = isOver && !isAnswered && expectsAnswer;
            messages.add(message(sentNanos, arrivedNanos, from, to, kind, isLost || isUnanswered, detail));
            if (isAnswered) {
                messages.add(message(arrivedNanos, answeredNanos, to, from, answer, /* lost= */ false, answerDetail));
            }
        }

        private Trace.Message message(
                long at, long until, String sender, String receiver, Kind kind, boolean lost, String text) {
            boolean hasVersions = kind == Kind.WRITE || kind == Kind.REPAIR || kind == Kind.ANSWER;
            return new Trace.Message(
                    Duration.ofNanos(at),
                    Duration.ofNanos(until - at),
                    sender,
                    receiver,
                    kind,
                    List.copyOf(hintFor),
                    hasVersions
                            ? versions.versions().stream()
                                    .map(version -> version.dot().toString())
                                    .toList()
                            : List.of(),
                    lost,
                    text);
        }
    }

    private TraceRecorder(String self, boolean isForCaller) {
        this.self = self;
        this.isForCaller = isForCaller;
        this.coordinator = self;
    }

    /** Returns null if neither the caller nor a listener wants a trace. */
    static @Nullable TraceRecorder of(Coordinator coordinator, StoredKey key, boolean isForCaller) {
        return isForCaller || coordinator.events().isTraced(key)
                ? new TraceRecorder(coordinator.self().id(), isForCaller)
                : null;
    }

    void begin(Peer[] list, int replicas, int answers) {
        preferenceList = Arrays.stream(list).map(Peer::id).toList();
        n = replicas;
        required = answers;
    }

    void recordSendReason(String why) {
        reason = why;
    }

    /** Records the versions that the next messages carry. */
    void sending(VersionSet versions) {
        sending = versions;
    }

    /** Records the versions in a replica's answer to a read. */
    void recordReceived(String from, VersionSet versions) {
        TracedCall last = lastUnansweredTo(from);
        if (last != null) {
            last.versions = versions;
        }
    }

    void recordSent(String to, Kind kind, long nanos, List<String> hintFor, String detail) {
        String text = reason.isEmpty() || detail.isEmpty() ? reason + detail : reason + ", " + detail;
        TracedCall traced = new TracedCall(self, to, kind, nanos, hintFor, text);
        traced.versions = sending;
        tracedCalls.add(traced);
        reason = "";
    }

    void recordSent(ReplicaCall call, Kind kind, long nanos, String detail, boolean isSent) {
        recordSent(call.peer.id(), kind, nanos, call.hintFor, detail);
        tracedCalls.get(tracedCalls.size() - 1).isLost = !isSent;
    }

    /** Records that a write was forwarded to a node that may coordinate it. */
    void recordForward(String to, long nanos, boolean isSent) {
        recordSent(to, Kind.FORWARD, nanos, List.of(), "");
        tracedCalls.get(tracedCalls.size() - 1).isLost = !isSent;
    }

    void recordAcceptance(ReplicaCall call, Status status) {
        boolean isWrite = status == Status.ACKNOWLEDGED || status == Status.HINTED;
        recordAnswer(
                call.peer.id(),
                isWrite ? Kind.ACK : Kind.ANSWER,
                call.elapsedNanos,
                call.hintFor,
                isWrite ? "" : status.toString());
    }

    /** Records a node's answer to the last message sent to it. */
    void recordAnswer(String from, Kind answer, long nanos, List<String> hintFor, String detail) {
        TracedCall last = lastUnansweredTo(from);
        if (last != null) {
            last.answeredNanos = nanos;
            last.answer = answer;
            last.answerDetail = detail;
            last.hintFor = hintFor;
        }
    }

    /**
     * Adds the messages of the node that coordinated a forwarded write, as far as its answer reports them. That node
     * reports only durations, so its work is assumed to be centered between the forward and its answer.
     */
    void recordRemoteWrite(String other, long nanos, List<ReplicaAnswer> answers) {
        TracedCall forward = lastUnansweredTo(other);
        if (forward == null) {
            return;
        }
        coordinator = other;
        quorumNanos = nanos;
        recordAnswer(other, Kind.ACK, nanos, List.of(), "");
        long longest = 0;
        for (ReplicaAnswer answer : answers) {
            longest = Math.max(longest, answer.elapsed().toNanos());
        }
        long begin = forward.sentNanos + Math.max(0, forward.answeredNanos - forward.sentNanos - longest) / 2;
        for (ReplicaAnswer answer : answers) {
            TracedCall write = new TracedCall(other, answer.node(), Kind.WRITE, begin, List.of(), "");
            if (answer.status() != Status.NO_ANSWER && answer.status() != Status.UNREACHABLE) {
                write.answeredNanos = begin + answer.elapsed().toNanos();
                write.answer = answer.status() == Status.FAILED ? Kind.REFUSED : Kind.ACK;
                write.answerDetail = answer.status() == Status.HINTED ? "as a hint" : answer.detail();
            }
            write.isForeign = true;
            write.isLost = answer.status() == Status.UNREACHABLE;
            tracedCalls.add(write);
        }
    }

    private @Nullable TracedCall lastUnansweredTo(String node) {
        for (int i = tracedCalls.size() - 1; i >= 0; i--) {
            TracedCall traced = tracedCalls.get(i);
            if (traced.to.equals(node) && traced.from.equals(self) && traced.answeredNanos == NEVER) {
                return traced;
            }
        }
        return null;
    }

    void recordQuorum(long nanos) {
        quorumNanos = nanos;
    }

    void recordFailure(String why) {
        problem = why;
    }

    Trace traceForCaller(long nowNanos) {
        return isForCaller ? trace(nowNanos, /* isOver= */ false) : Trace.EMPTY;
    }

    /** Emits {@code RequestDone} for the request with this number; {@code id} is the id of a write. */
    void emitDone(
            EventSink events, Operation operation, StoredKey key, @Nullable WriteId id, long request, long nowNanos) {
        events.emit(
                NodeEvent.RequestDone.class,
                (node, at) -> new NodeEvent.RequestDone(
                        node,
                        at,
                        operation,
                        key.store(),
                        RecordEvents.keyText(key),
                        Optional.ofNullable(id),
                        request,
                        problem,
                        trace(nowNanos, /* isOver= */ true)));
    }

    /** Returns the trace; {@code isOver} means that no more answers are expected. */
    private Trace trace(long nowNanos, boolean isOver) {
        List<Trace.Message> messages = new ArrayList<>(2 * tracedCalls.size());
        tracedCalls.forEach(traced -> traced.addTo(messages, isOver));
        messages.sort(Comparator.comparing(Trace.Message::at));
        return new Trace(
                coordinator,
                preferenceList,
                n,
                required,
                messages,
                Duration.ofNanos(quorumNanos),
                Duration.ofNanos(nowNanos));
    }
}

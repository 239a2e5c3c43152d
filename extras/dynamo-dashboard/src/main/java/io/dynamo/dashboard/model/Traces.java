package io.dynamo.dashboard.model;

import io.dynamo.api.Trace.Message;
import io.dynamo.api.Trace.What;
import io.dynamo.api.WriteId;
import io.dynamo.api.inspect.NodeEvent.Operation;
import io.dynamo.api.inspect.NodeEvent.RequestDone;
import io.dynamo.api.inspect.NodeEvent.RequestServed;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Keeps the traces of the last requests, and matches them to the dashboard's own requests.
 *
 * <p>Thread-safe.
 */
public final class Traces {

    private static final int KEPT_MAX = 1_000;

    /** Slow replicas may still answer after their coordinator has stopped waiting. */
    private static final long LATE_MILLIS_MAX = 600;

    /** A request of the dashboard that is under way. */
    public record Expected(Operation operation, String node, String key, CompletableFuture<RequestTrace> trace) {
        private boolean isOf(RequestDone done) {
            return operation == done.operation() && node.equals(done.node()) && key.equals(done.key());
        }
    }

    /** A coordinator's request to one replica. */
    private record Call(String coordinator, long request, String replica) {}

    /** A write. If it was forwarded, two nodes report it. */
    private record Write(long id, CompletableFuture<ReportedRequest> coordinated) {}

    private final Map<Long, ReportedRequest> kept = new LinkedHashMap<>();
    private final Map<Call, CompletableFuture<RequestServed>> served = new LinkedHashMap<>();
    private final Map<WriteId, Write> writes = new LinkedHashMap<>();
    private final List<Expected> expected = new ArrayList<>();
    private long last;

    /** Announces a request of the dashboard to a node. Two equal concurrent requests may get each other's trace. */
    public synchronized Expected expect(Operation operation, String node, String key) {
        Expected request = new Expected(operation, node, key, new CompletableFuture<>());
        expected.add(request);
        return request;
    }

    public synchronized void forget(Expected request) {
        expected.remove(request);
    }

    /**
     * Records a finished request. Both reports of a forwarded write get the same id, and the entry node's is kept.
     *
     * @param reports whether a report is expected from another node
     * @return the trace, once those nodes have reported or after a short wait
     */
    CompletableFuture<RequestTrace> add(RequestDone done, Predicate<String> reports) {
        ReportedRequest reported = keep(done, reports);
        Optional<Expected> own = take(done);
        return reported.whole()
                .completeOnTimeout(null, LATE_MILLIS_MAX, TimeUnit.MILLISECONDS)
                .thenApply(ignored -> {
                    RequestTrace trace = reported.trace();
                    own.ifPresent(request -> request.trace().complete(trace));
                    return trace;
                });
    }

    private ReportedRequest keep(RequestDone done, Predicate<String> reports) {
        Write write = write(done);
        String coordinator = done.trace().coordinator();
        boolean isForwarded = !coordinator.equals(done.node());
        ReportedRequest reported = new ReportedRequest(
                write.id(),
                done,
                asked(done)
                        .filter(reports)
                        .map(replica -> served(new Call(done.node(), done.request(), replica)))
                        .toList(),
                isForwarded && reports.test(coordinator) ? Optional.of(write.coordinated()) : Optional.empty());
        synchronized (this) {
            kept.compute(reported.id(), (ignored, known) -> known == null || isForwarded ? reported : known);
            trim(kept);
        }
        if (!isForwarded) {
            write.coordinated().complete(reported);
        }
        return reported;
    }

    private synchronized Write write(RequestDone done) {
        Write write = done.writeId()
                .map(name -> writes.computeIfAbsent(name, ignored -> new Write(++last, new CompletableFuture<>())))
                .orElseGet(() -> new Write(++last, new CompletableFuture<>()));
        trim(writes);
        return write;
    }

    /** Returns the other nodes that a node has asked, except those that refused. */
    private static Stream<String> asked(RequestDone done) {
        List<Message> messages = done.trace().messages();
        return messages.stream()
                .filter(message -> PlacedMessages.isQuestion(message)
                        && message.from().equals(done.node())
                        && !message.to().equals(done.node()))
                .map(Message::to)
                .filter(replica -> messages.stream()
                        .noneMatch(message ->
                                message.what() == What.REFUSED && message.from().equals(replica)))
                .distinct();
    }

    private synchronized Optional<Expected> take(RequestDone done) {
        Optional<Expected> own =
                expected.stream().filter(request -> request.isOf(done)).findFirst();
        own.ifPresent(expected::remove);
        return own;
    }

    private synchronized CompletableFuture<RequestServed> served(Call call) {
        CompletableFuture<RequestServed> reported = served.computeIfAbsent(call, ignored -> new CompletableFuture<>());
        trim(served);
        return reported;
    }

    /** Records a replica's report, which may arrive before or after the coordinator's. */
    void served(RequestServed event) {
        served(new Call(event.coordinator(), event.request(), event.node())).complete(event);
    }

    private static void trim(Map<?, ?> map) {
        if (map.size() > KEPT_MAX) {
            map.remove(map.keySet().iterator().next());
        }
    }

    public synchronized Optional<RequestTrace> find(long id) {
        return Optional.ofNullable(kept.get(id)).map(ReportedRequest::trace);
    }
}

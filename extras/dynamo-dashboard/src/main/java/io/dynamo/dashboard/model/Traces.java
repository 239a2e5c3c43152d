package io.dynamo.dashboard.model;

import io.dynamo.api.Trace.Kind;
import io.dynamo.api.Trace.Message;
import io.dynamo.api.WriteId;
import io.dynamo.api.inspect.NodeEvent.Operation;
import io.dynamo.api.inspect.NodeEvent.RequestDone;
import io.dynamo.api.inspect.NodeEvent.RequestServed;
import io.dynamo.dashboard.backend.NodeIds;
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
 * Assembles the traces of recent requests from the events of several nodes, which arrive in any order. The coordinator
 * reports a request with {@link RequestDone}, and each replica with {@link RequestServed}. If the node that received a
 * write (the entry node) forwarded it to the coordinator, both emit a {@code RequestDone}. Each report completes a
 * future in a map, which is created by the report itself or by the event that waits for it, whichever arrives first.
 *
 * <p>The dashboard announces its own requests with {@link #expect}, to receive their traces. Thread-safe.
 */
public final class Traces {

    private static final int KEPT_MAX = 1_000;

    /** How long a trace waits for the reports of slow replicas after the coordinator's report. */
    private static final long LATE_MILLIS_MAX = 600;

    /** How long the report of a hidden request is awaited. It may have been dropped, or the request not have arrived. */
    private static final long HIDDEN_SECONDS_MAX = 5;

    /** A request of the dashboard that is under way. */
    public record Expected(
            Operation operation, String node, String key, boolean isHidden, CompletableFuture<RequestTrace> trace) {
        private boolean matches(RequestDone done) {
            return operation == done.operation() && node.equals(done.node()) && key.equals(done.key());
        }
    }

    /** A coordinator's request to one replica. */
    private record Call(String coordinator, long request, String replica) {}

    /**
     * The trace id of a request, and its coordinator's report. The two reports of a forwarded write share an instance,
     * which they find by the {@link WriteId}. A read has no write id, and gets an instance of its own.
     */
    private record Write(long id, CompletableFuture<ReportedRequest> coordinated) {}

    private final Map<Long, ReportedRequest> kept = new LinkedHashMap<>();
    private final Map<Call, CompletableFuture<RequestServed>> served = new LinkedHashMap<>();
    private final Map<WriteId, Write> writes = new LinkedHashMap<>();
    private final List<Expected> expected = new ArrayList<>();
    private final NodeIds ids;
    private long lastTraceId;

    Traces(NodeIds ids) {
        this.ids = ids;
    }

    /** Announces a request of the dashboard to a node. Two equal concurrent requests may get each other's trace. */
    public Expected expect(Operation operation, String node, String key) {
        return announce(new Expected(operation, node, key, /* isHidden= */ false, new CompletableFuture<>()));
    }

    /** Announces a request of the dashboard that the page shall not list. */
    public void hide(Operation operation, String node, String key) {
        Expected request =
                announce(new Expected(operation, node, key, /* isHidden= */ true, new CompletableFuture<>()));
        var _ = request.trace().orTimeout(HIDDEN_SECONDS_MAX, TimeUnit.SECONDS).whenComplete((_, _) -> forget(request));
    }

    private synchronized Expected announce(Expected request) {
        expected.add(request);
        return request;
    }

    public synchronized void forget(Expected request) {
        expected.remove(request);
    }

    /**
     * Records a finished request.
     *
     * @param willReport whether a report is expected from another node
     * @return the trace, once those nodes have reported or after a short wait; empty if it is hidden
     */
    CompletableFuture<Optional<RequestTrace>> add(RequestDone done, Predicate<String> willReport) {
        ReportedRequest reported = storeReport(done, willReport);
        Optional<Expected> announced = removeExpected(done);
        return reported.allReported()
                .completeOnTimeout(null, LATE_MILLIS_MAX, TimeUnit.MILLISECONDS)
                .thenApply(ignored -> {
                    RequestTrace trace = reported.trace(ids);
                    announced.ifPresent(request -> request.trace().complete(trace));
                    return announced.filter(Expected::isHidden).isPresent() ? Optional.empty() : Optional.of(trace);
                });
    }

    /** Stores a report with the futures that it waits for. For a forwarded write, the entry node's report wins. */
    private ReportedRequest storeReport(RequestDone done, Predicate<String> willReport) {
        Write write = findOrCreateWrite(done);
        String coordinator = done.trace().coordinator();
        boolean isForwarded = !coordinator.equals(done.node());
        ReportedRequest reported = new ReportedRequest(
                write.id(),
                done,
                askedReplicas(done)
                        .filter(willReport)
                        .map(replica -> served(new Call(done.node(), done.request(), replica)))
                        .toList(),
                isForwarded && willReport.test(coordinator) ? Optional.of(write.coordinated()) : Optional.empty());
        synchronized (this) {
            kept.compute(reported.id(), (ignored, known) -> known == null || isForwarded ? reported : known);
            evictIfFull(kept);
        }
        if (!isForwarded) {
            write.coordinated().complete(reported);
        }
        return reported;
    }

    private synchronized Write findOrCreateWrite(RequestDone done) {
        Write write = done.writeId()
                .map(id -> writes.computeIfAbsent(id, ignored -> new Write(++lastTraceId, new CompletableFuture<>())))
                .orElseGet(() -> new Write(++lastTraceId, new CompletableFuture<>()));
        evictIfFull(writes);
        return write;
    }

    /** Returns the remote replicas that the reporting node has sent a read or write to, except those that refused. */
    private static Stream<String> askedReplicas(RequestDone done) {
        List<Message> messages = done.trace().messages();
        return messages.stream()
                .filter(message -> PlacedMessages.isRequest(message)
                        && message.from().equals(done.node())
                        && !message.to().equals(done.node()))
                .map(Message::to)
                .filter(replica -> messages.stream()
                        .noneMatch(message ->
                                message.kind() == Kind.REFUSED && message.from().equals(replica)))
                .distinct();
    }

    private synchronized Optional<Expected> removeExpected(RequestDone done) {
        Optional<Expected> announced =
                expected.stream().filter(request -> request.matches(done)).findFirst();
        announced.ifPresent(expected::remove);
        return announced;
    }

    /** Returns the future of a replica's report, and creates it if necessary. */
    private synchronized CompletableFuture<RequestServed> served(Call call) {
        CompletableFuture<RequestServed> reported = served.computeIfAbsent(call, ignored -> new CompletableFuture<>());
        evictIfFull(served);
        return reported;
    }

    /** Records a replica's report, which may arrive before or after the coordinator's. */
    void served(RequestServed event) {
        served(new Call(event.coordinator(), event.request(), event.node())).complete(event);
    }

    private static void evictIfFull(Map<?, ?> map) {
        if (map.size() > KEPT_MAX) {
            map.remove(map.keySet().iterator().next());
        }
    }

    public synchronized Optional<RequestTrace> find(long id) {
        return Optional.ofNullable(kept.get(id)).map(reported -> reported.trace(ids));
    }
}

package io.dynamo.dashboard.model;

import io.dynamo.api.NodeEvent.Operation;
import io.dynamo.api.NodeEvent.RequestDone;
import io.dynamo.api.NodeEvent.RequestServed;
import io.dynamo.api.Trace.Message;
import io.dynamo.api.Trace.What;
import io.dynamo.api.WriteId;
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
 * Keeps the traces of the last requests, and finds those of the dashboard's own.
 *
 * <p>Thread: any.
 */
public final class Traces {

    private static final int KEPT_MAX = 1_000;

    /** Slow replicas may still answer when their coordinator waits no more. */
    private static final long LATE_MILLIS_MAX = 250;

    /** A request of the dashboard that is under way. */
    public record Expected(Operation operation, String node, String key, CompletableFuture<RequestTrace> trace) {
        private boolean isOf(RequestDone done) {
            return operation == done.operation() && node.equals(done.node()) && key.equals(done.key());
        }
    }

    /** What a coordinator has asked of a replica. */
    private record Call(String coordinator, long request, String replica) {}

    /** A write, which two nodes tell if one passed it on to the other. */
    private record Write(long id, CompletableFuture<ToldRequest> coordinated) {}

    private final Map<Long, ToldRequest> kept = new LinkedHashMap<>();
    private final Map<Call, CompletableFuture<RequestServed>> served = new LinkedHashMap<>();
    private final Map<WriteId, Write> writes = new LinkedHashMap<>();
    private final List<Expected> expected = new ArrayList<>();
    private long last;

    /**
     * Says that the dashboard is about to make a request. Of two equal requests under way at once either may get either trace.
     *
     * @param node the id of the node that will be asked
     */
    public synchronized Expected expect(Operation operation, String node, String key) {
        Expected request = new Expected(operation, node, key, new CompletableFuture<>());
        expected.add(request);
        return request;
    }

    public synchronized void forget(Expected request) {
        expected.remove(request);
    }

    /**
     * Takes a request that has ended. A write that was passed on is told by two nodes. Both traces get the same id; that of the
     * node that was asked stays.
     *
     * @param tells whether another node still tells its part
     * @return its trace, as soon as these nodes have told their part, or after a moment
     */
    CompletableFuture<RequestTrace> add(RequestDone done, Predicate<String> tells) {
        ToldRequest told = keep(done, tells);
        Optional<Expected> own = take(done);
        return told.whole()
                .completeOnTimeout(null, LATE_MILLIS_MAX, TimeUnit.MILLISECONDS)
                .thenApply(ignored -> {
                    RequestTrace trace = told.trace();
                    own.ifPresent(request -> request.trace().complete(trace));
                    return trace;
                });
    }

    private ToldRequest keep(RequestDone done, Predicate<String> tells) {
        Write write = write(done);
        String coordinator = done.trace().coordinator();
        boolean isPassedOn = !coordinator.equals(done.node());
        ToldRequest told = new ToldRequest(
                write.id(),
                done,
                asked(done)
                        .filter(tells)
                        .map(replica -> served(new Call(done.node(), done.request(), replica)))
                        .toList(),
                isPassedOn && tells.test(coordinator) ? Optional.of(write.coordinated()) : Optional.empty());
        synchronized (this) {
            kept.compute(told.id(), (ignored, known) -> known == null || isPassedOn ? told : known);
            trim(kept);
        }
        if (!isPassedOn) {
            write.coordinated().complete(told);
        }
        return told;
    }

    private synchronized Write write(RequestDone done) {
        Write write = done.writeId()
                .map(name -> writes.computeIfAbsent(name, ignored -> new Write(++last, new CompletableFuture<>())))
                .orElseGet(() -> new Write(++last, new CompletableFuture<>()));
        trim(writes);
        return write;
    }

    /** The other nodes that a node has asked, without those that refused. */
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
        CompletableFuture<RequestServed> told = served.computeIfAbsent(call, ignored -> new CompletableFuture<>());
        trim(served);
        return told;
    }

    /** Takes what a replica tells, be it before or after the request has ended. */
    void served(RequestServed event) {
        served(new Call(event.coordinator(), event.request(), event.node())).complete(event);
    }

    private static void trim(Map<?, ?> map) {
        if (map.size() > KEPT_MAX) {
            map.remove(map.keySet().iterator().next());
        }
    }

    public synchronized Optional<RequestTrace> find(long id) {
        return Optional.ofNullable(kept.get(id)).map(ToldRequest::trace);
    }
}

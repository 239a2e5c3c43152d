package io.dynamo.dashboard.model;

import io.dynamo.api.NodeEvent.RequestDone;
import io.dynamo.api.NodeEvent.RequestServed;
import io.dynamo.api.Trace.Message;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * A request as one node has told it, with what the others tell of their part.
 *
 * @param id names its trace
 * @param done what the node has told
 * @param served what the replicas tell that it has asked
 * @param passedOn what the coordinator tells of a write that the node has passed on; empty if it has not, or cannot be heard
 */
record ToldRequest(
        long id,
        RequestDone done,
        List<CompletableFuture<RequestServed>> served,
        Optional<CompletableFuture<ToldRequest>> passedOn) {

    /** Completes when all have told their part. */
    CompletableFuture<Void> whole() {
        return passedOn.map(coordinated -> coordinated.thenCompose(ToldRequest::whole))
                .orElseGet(() -> CompletableFuture.allOf(served.toArray(CompletableFuture[]::new)));
    }

    /** Returns the trace as far as it is known now. */
    RequestTrace trace() {
        return RequestTrace.of(id, done, messages());
    }

    private List<Message> messages() {
        return passedOn.flatMap(coordinated -> Optional.ofNullable(coordinated.getNow(null)))
                // Another coordinator may have been tried before.
                .filter(other -> other.done().node().equals(done.trace().coordinator()))
                .map(other -> PlacedMessages.of(done, other.done(), other.messages()))
                .orElseGet(() -> PlacedMessages.of(
                        done,
                        served.stream()
                                .flatMap(one -> Stream.ofNullable(one.getNow(null)))
                                .toList()));
    }
}

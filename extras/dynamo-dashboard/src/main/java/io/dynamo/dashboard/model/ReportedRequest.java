package io.dynamo.dashboard.model;

import io.dynamo.api.Trace.Message;
import io.dynamo.api.inspect.NodeEvent.RequestDone;
import io.dynamo.api.inspect.NodeEvent.RequestServed;
import io.dynamo.dashboard.backend.NodeIds;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * A request as one node has reported it, with the reports of the other nodes involved.
 *
 * @param id the id of its trace
 * @param served the reports of the replicas
 * @param forwarded the coordinator's report of a forwarded write; empty if the write was not forwarded, or no report is
 *     expected
 */
record ReportedRequest(
        long id,
        RequestDone done,
        List<CompletableFuture<RequestServed>> served,
        Optional<CompletableFuture<ReportedRequest>> forwarded) {

    /** Completes when all nodes have reported. */
    CompletableFuture<Void> allReported() {
        return forwarded
                .map(coordinated -> coordinated.thenCompose(ReportedRequest::allReported))
                .orElseGet(() -> CompletableFuture.allOf(served.toArray(CompletableFuture[]::new)));
    }

    /** Returns the trace as far as it is known now. */
    RequestTrace trace(NodeIds ids) {
        return RequestTrace.of(id, done, messages(), ids);
    }

    private List<Message> messages() {
        return forwarded
                .flatMap(coordinated -> Optional.ofNullable(coordinated.getNow(null)))
                // Another coordinator may have been tried before.
                .filter(other -> other.done().node().equals(done.trace().coordinator()))
                .map(other -> PlacedMessages.withTrueTimes(done, other.done(), other.messages()))
                .orElseGet(() -> PlacedMessages.withTrueTimes(
                        done,
                        served.stream()
                                .flatMap(one -> Stream.ofNullable(one.getNow(null)))
                                .toList()));
    }
}

package io.dynamo.core.node;

import io.dynamo.api.UnavailableException;
import io.dynamo.core.membership.Membership;
import io.dynamo.core.peer.Caller;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.peer.PeerRequest;
import io.dynamo.core.wire.StatusProtocol.InspectRequest;
import io.dynamo.core.wire.StatusProtocol.InspectResponse;
import io.dynamo.internal.Failures;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

/** Carries the questions of a dashboard to other members, and answers theirs (ADR 0052). Thread: any. */
public final class QuestionRelay {

    private final NodeLane first;
    private final Membership membership;

    private volatile Function<byte[], CompletableFuture<byte[]>> answers =
            question -> CompletableFuture.failedFuture(new UnavailableException("the node is not open yet"));

    QuestionRelay(NodeLanes lanes, Membership membership) {
        this.first = lanes.of(0);
        this.membership = membership;
        first.handlers().on(InspectRequest.class, this::serve);
    }

    /** Sets the function that answers this node's questions. It is called on a lane, so it must neither throw nor block. */
    public void answerWith(Function<byte[], CompletableFuture<byte[]>> function) {
        answers = function;
    }

    /** Returns an executor that runs one task at a time. A task that throws stops the node. */
    public Executor lane() {
        return first.lane()::execute;
    }

    private void serve(Caller caller, InspectRequest request) {
        var unused = answers.apply(request.question())
                .whenComplete((answer, failure) -> caller.reply(
                        failure == null ? new InspectResponse(answer, "", false) : failed(Failures.unwrap(failure))));
    }

    private static InspectResponse failed(Throwable why) {
        return new InspectResponse(
                new byte[0], String.valueOf(why.getMessage()), why instanceof IllegalArgumentException);
    }

    /** Asks another member. The answer completes on a lane. */
    public CompletableFuture<byte[]> ask(String member, byte[] question) {
        CompletableFuture<byte[]> result = new CompletableFuture<>();
        Consumer<String> fail =
                why -> result.completeExceptionally(new UnavailableException("node " + member + ": " + why));
        first.lane().execute(() -> {
            Peer peer = membership.peer(member);
            if (peer == null || !peer.isLinked() || first.requests().isFull()) {
                fail.accept("it cannot be asked now");
                return;
            }
            PeerRequest.ask(first.requests(), peer, new InspectRequest(question), response -> {
                if (!(response instanceof InspectResponse answered)) {
                    fail.accept("it does not answer");
                } else if (answered.problem().isEmpty()) {
                    result.complete(answered.answer());
                } else if (answered.isInvalid()) {
                    result.completeExceptionally(new IllegalArgumentException(answered.problem()));
                } else {
                    fail.accept(answered.problem());
                }
            });
        });
        return result;
    }
}

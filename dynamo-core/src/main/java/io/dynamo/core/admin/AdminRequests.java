package io.dynamo.core.admin;

import io.dynamo.api.UnavailableException;
import io.dynamo.core.node.NodeCore;
import io.dynamo.core.peer.Caller;
import io.dynamo.core.peer.LaneServices;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.peer.PeerRequest;
import io.dynamo.core.runtime.Lane;
import io.dynamo.core.wire.AdminProtocol.AskRequest;
import io.dynamo.core.wire.AdminProtocol.AskResponse;
import io.dynamo.internal.operation.Failures;
import io.dynamo.proto.AdminRequest;
import io.dynamo.proto.AdminResponse;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Sends admin requests to members, this node included, and serves theirs. Thread-safe: messages are sent from a
 * {@link Lane}.
 */
final class AdminRequests {

    private static final long RETRY_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final NodeCore core;
    private final LaneServices services;
    private final Function<AdminRequest, CompletableFuture<AdminResponse>> handler;

    /** {@code handler} answers for this node. It may be called on a lane, so it must not block. */
    AdminRequests(NodeCore core, Function<AdminRequest, CompletableFuture<AdminResponse>> handler) {
        this.core = core;
        this.services = core.firstLane();
        this.handler = handler;
    }

    void serve(Caller caller, AskRequest ask) {
        var unused = ask(core.id(), ask.request())
                .exceptionally(failure -> errorResponse(Failures.unwrap(failure)))
                .thenAccept(response -> caller.reply(new AskResponse(response)));
    }

    private static AdminResponse errorResponse(Throwable failure) {
        return AdminResponse.newBuilder()
                .setProblem(String.valueOf(failure.getMessage()))
                .setInvalid(failure instanceof IllegalArgumentException)
                .build();
    }

    /**
     * Sends a request to a member once. The result may complete on a lane. It fails if the member refuses the request,
     * or does not respond within two seconds.
     */
    CompletableFuture<AdminResponse> ask(String member, AdminRequest request) {
        if (member.equals(core.id())) {
            return CompletableFuture.completedFuture(request).thenCompose(handler);
        }
        CompletableFuture<AdminResponse> result = new CompletableFuture<>();
        Consumer<String> fail =
                reason -> result.completeExceptionally(new UnavailableException("node " + member + ": " + reason));
        services.lane().execute(() -> {
            Peer peer = core.membership().peer(member);
            if (peer == null || !peer.isLinked() || services.requests().isFull()) {
                fail.accept("it cannot be queried at the moment");
                return;
            }
            PeerRequest.ask(services.requests(), peer, new AskRequest(request), response -> {
                if (!(response instanceof AskResponse answer)) {
                    fail.accept("it does not answer");
                } else if (!answer.response().hasProblem()) {
                    result.complete(answer.response());
                } else if (answer.response().getInvalid()) {
                    result.completeExceptionally(
                            new IllegalArgumentException(answer.response().getProblem()));
                } else {
                    fail.accept(answer.response().getProblem());
                }
            });
        });
        return result;
    }

    /**
     * Sends a request to all members, and returns the answers that arrive within the limit, by member. A failed request
     * is retried while the member is {@linkplain io.dynamo.core.link.PeerLink linked}, as the member may be busy, or on
     * a newer or older cluster state.
     */
    CompletableFuture<Map<String, AdminResponse>> askAll(AdminRequest request, Duration limit) {
        Peer[] members = core.routing().members();
        Round round = new Round(request, members.length);
        // The timeout does not run on the lane, because the lane may be stuck.
        core.runtime().schedule(limit.toNanos(), round::end);
        Arrays.stream(members).forEach(round::send);
        return round.result;
    }

    /** Collects the answers of all members to one request. */
    private final class Round {

        private final AdminRequest request;
        private final AtomicInteger pendingMembers;
        private final Map<String, AdminResponse> answers = new ConcurrentSkipListMap<>();
        private final CompletableFuture<Map<String, AdminResponse>> result = new CompletableFuture<>();

        Round(AdminRequest request, int members) {
            this.request = request;
            this.pendingMembers = new AtomicInteger(members);
        }

        void send(Peer member) {
            var unused = ask(member.id(), request)
                    .thenAccept(response -> answers.put(member.id(), response))
                    .whenComplete((done, failure) -> {
                        if (failure != null && member.isLinked() && !result.isDone()) {
                            core.runtime().schedule(RETRY_DELAY_NANOS, () -> send(member));
                        } else if (pendingMembers.decrementAndGet() == 0) {
                            end();
                        }
                    });
        }

        void end() {
            result.complete(new TreeMap<>(answers));
        }
    }
}

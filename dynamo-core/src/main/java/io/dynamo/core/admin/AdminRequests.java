package io.dynamo.core.admin;

import io.dynamo.api.UnavailableException;
import io.dynamo.core.node.NodeCore;
import io.dynamo.core.peer.Caller;
import io.dynamo.core.peer.LaneServices;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.peer.PeerRequest;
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

/** Sends admin requests to members, this node included, and serves theirs (ADR 0052). Thread-safe. */
final class AdminRequests {

    private static final long AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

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
                .exceptionally(failure -> failed(Failures.unwrap(failure)))
                .thenAccept(response -> caller.reply(new AskResponse(response)));
    }

    private static AdminResponse failed(Throwable why) {
        return AdminResponse.newBuilder()
                .setProblem(String.valueOf(why.getMessage()))
                .setInvalid(why instanceof IllegalArgumentException)
                .build();
    }

    /** Asks a member once. The answer may complete on a lane; it fails if the member refuses, or is silent for two seconds. */
    CompletableFuture<AdminResponse> ask(String member, AdminRequest request) {
        if (member.equals(core.id())) {
            return CompletableFuture.completedFuture(request).thenCompose(handler);
        }
        CompletableFuture<AdminResponse> result = new CompletableFuture<>();
        Consumer<String> fail =
                why -> result.completeExceptionally(new UnavailableException("node " + member + ": " + why));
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
     * Asks each member until it answers or its link ends: it may be busy, or one step of a change ahead or behind.
     *
     * @return the answers that have arrived within the limit, sorted by member
     */
    CompletableFuture<Map<String, AdminResponse>> askAll(AdminRequest request, Duration limit) {
        Peer[] members = core.routing().members();
        Round round = new Round(request, members.length);
        // Not on the lane, which may be stuck.
        core.runtime().schedule(limit.toNanos(), round::end);
        Arrays.stream(members).forEach(round::send);
        return round.result;
    }

    private final class Round {

        private final AdminRequest request;
        private final AtomicInteger open;
        private final Map<String, AdminResponse> answers = new ConcurrentSkipListMap<>();
        private final CompletableFuture<Map<String, AdminResponse>> result = new CompletableFuture<>();

        Round(AdminRequest request, int members) {
            this.request = request;
            this.open = new AtomicInteger(members);
        }

        void send(Peer member) {
            var unused = ask(member.id(), request)
                    .thenAccept(response -> answers.put(member.id(), response))
                    .whenComplete((done, failure) -> {
                        if (failure != null && member.isLinked() && !result.isDone()) {
                            core.runtime().schedule(AGAIN_NANOS, () -> send(member));
                        } else if (open.decrementAndGet() == 0) {
                            end();
                        }
                    });
        }

        void end() {
            result.complete(new TreeMap<>(answers));
        }
    }
}

package io.dynamo.core.node;

import io.dynamo.api.admin.NodeStatus;
import io.dynamo.core.peer.LaneServices;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.peer.PeerRequest;
import io.dynamo.core.wire.StatusProtocol.StatusRequest;
import io.dynamo.core.wire.StatusProtocol.StatusResponse;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Asks every member for its state. Thread: any; the requests are confined to a lane. */
final class StatusSurvey {

    private static final long LIMIT_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final long AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final LaneServices services;
    private final Map<String, NodeStatus> answers = new ConcurrentSkipListMap<>();
    private final CompletableFuture<List<NodeStatus>> result = new CompletableFuture<>();
    private final AtomicInteger open;

    private StatusSurvey(LaneServices services, int members) {
        this.services = services;
        this.open = new AtomicInteger(members);
    }

    /** Returns the answers that have arrived in time, sorted by id. */
    static CompletableFuture<List<NodeStatus>> of(LaneServices services, StatusReporter self) {
        Peer[] members = services.routing().members();
        StatusSurvey survey = new StatusSurvey(services, members.length);
        // Not on the lane, which may be stuck.
        services.runtime().schedule(LIMIT_NANOS, survey::end);
        for (Peer member : members) {
            if (member.isSelf()) {
                self.report(survey::answered);
            } else {
                services.lane().execute(() -> survey.ask(member));
            }
        }
        return survey.result;
    }

    private void ask(Peer member) {
        if (!member.isLinked() || result.isDone()) {
            settled();
            return;
        }
        PeerRequest.ask(services.requests(), member, new StatusRequest(), response -> {
            if (response instanceof StatusResponse answer) {
                answered(answer.status());
            } else if (response == null) {
                settled();
            } else {
                // A rejection: the member is busy, or one step of a change ahead or behind.
                services.lane().schedule(AGAIN_NANOS, () -> ask(member));
            }
        });
    }

    private void answered(NodeStatus status) {
        answers.put(status.id(), status);
        settled();
    }

    private void settled() {
        if (open.decrementAndGet() == 0) {
            end();
        }
    }

    private void end() {
        result.complete(List.copyOf(answers.values()));
    }
}

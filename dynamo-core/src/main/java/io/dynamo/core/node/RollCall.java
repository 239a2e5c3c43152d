package io.dynamo.core.node;

import io.dynamo.core.peer.LaneServices;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.peer.PeerRequest;
import io.dynamo.core.wire.TransferProtocol.SizeRequest;
import io.dynamo.core.wire.TransferProtocol.SizeResponse;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Finds out which members are up, and how much room they have. A link outlasts its node by a few seconds, so each
 * member is asked until it answers or its link ends. Confined to a lane.
 */
final class RollCall {

    /** A member whose link outlasts so many requests is up, but busy. */
    private static final int ATTEMPTS = 3;

    private final LaneServices services;
    private final Map<String, Long> freeBytes = new TreeMap<>();
    private final CompletableFuture<Map<String, Long>> result = new CompletableFuture<>();
    private int open;

    private RollCall(LaneServices services) {
        this.services = services;
    }

    /** Returns the free bytes of each member that is up; {@link Long#MAX_VALUE} if they are unknown. Thread: any. */
    static CompletableFuture<Map<String, Long>> of(LaneServices services) {
        RollCall call = new RollCall(services);
        services.lane().executeLater(call::begin);
        return call.result;
    }

    private void begin() {
        Peer[] members = services.routing().members();
        open = members.length;
        for (Peer member : members) {
            ask(member, ATTEMPTS);
        }
    }

    private void ask(Peer member, int attemptsLeft) {
        if (member.isSelf()) {
            up(member, services.engine().freeBytes());
        } else if (!member.isLinked()) {
            settled();
        } else if (attemptsLeft == 0) {
            up(member, Long.MAX_VALUE);
        } else {
            PeerRequest.ask(services.requests(), member, new SizeRequest(0), response -> {
                if (response == null) {
                    ask(member, attemptsLeft - 1);
                } else {
                    up(member, response instanceof SizeResponse size ? size.freeBytes() : Long.MAX_VALUE);
                }
            });
        }
    }

    private void up(Peer member, long bytes) {
        freeBytes.put(member.id(), bytes);
        settled();
    }

    private void settled() {
        if (--open == 0) {
            result.complete(freeBytes);
        }
    }
}

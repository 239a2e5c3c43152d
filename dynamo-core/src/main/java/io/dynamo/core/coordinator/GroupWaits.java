package io.dynamo.core.coordinator;

import io.dynamo.api.UnavailableException;
import io.dynamo.core.coordinator.ChangeLogs.Log;
import io.dynamo.core.peer.Caller;
import io.dynamo.core.peer.LaneServices;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.wire.Message.Response;
import io.dynamo.core.wire.ReplicaProtocol.GroupChangesResponse;
import io.dynamo.core.wire.ReplicaProtocol.PollGroupRequest;
import io.dynamo.core.wire.ReplicaProtocol.Rejection;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Holds the long polls of group watches until an owner's {@linkplain ChangeLogs change log} has entries after their
 * cursor (ADR 0069). {@link ChangeWaits} counts, limits and times them together with the long polls on single keys.
 *
 * <p>Confined to the lane.
 */
public final class GroupWaits {
    private final LaneServices services;
    private final ChangeWaits waits;
    private final ChangeLogs logs;
    // The ids of the long polls that have changes to report.
    private final Queue<Object> due = new ArrayDeque<>();
    private long arrivals;

    /** {@code prefixBytes} is the memory of the watched prefixes on all lanes of the node. */
    public GroupWaits(LaneServices services, ChangeWaits waits, AtomicLong prefixBytes, int lanes) {
        this.services = services;
        this.waits = waits;
        this.logs = new ChangeLogs(services, prefixBytes, lanes);
    }

    /**
     * Waits at one of the owners that are up. Their order ignores response times, because a cursor is valid at only one
     * owner: this node comes first, then its zone, and otherwise the preference list decides.
     *
     * @param rank the position of the owner in that order, modulo their number
     * @param isForClient whether a remote client waits; if this node is an owner, the client has chosen it by its rank
     */
    public void await(
            StoredKey prefix,
            int rank,
            long cursor,
            long nanos,
            boolean isForClient,
            CompletableFuture<GroupChangesResponse> result) {
        PreferenceList list = PreferenceList.of(services.routing(), prefix.store(), prefix.partition());
        List<Peer> owners = Arrays.stream(list.peers(), 0, list.owners())
                .filter(Peer::isUp)
                .sorted(Comparator.comparingInt(peer -> peer.isSelf() ? -1 : Long.signum(peer.distanceNanos())))
                .toList();
        if (owners.isEmpty()) {
            fail(prefix, "none of its primary replicas is reachable", result);
            return;
        }
        Peer owner = owners.get(isForClient && owners.get(0).isSelf() ? 0 : Math.floorMod(rank, owners.size()));
        Consumer<Response> answer = response -> {
            if (response instanceof GroupChangesResponse changes) {
                result.complete(changes);
            } else if (response instanceof Rejection rejection) {
                fail(prefix, "node " + owner.id() + ": " + rejection.reason() + ", " + rejection.detail(), result);
            }
            waits.end(result);
        };
        if (owner.isSelf()) {
            hold(result, prefix, cursor, nanos, answer);
        } else {
            var request = new PollGroupRequest(prefix.store(), prefix.key(), cursor);
            waits.forward(result, prefix, nanos, owner, request, answer, none -> {
                result.complete(new GroupChangesResponse(cursor, false, List.of()));
                return !result.isCancelled();
            });
        }
        waits.endOnCancel(result);
    }

    private static void fail(StoredKey prefix, String reason, CompletableFuture<?> result) {
        result.completeExceptionally(new UnavailableException("long poll for " + prefix + ": " + reason));
    }

    /** Holds the long poll of another node. It gets no response if nothing changes, as that node has its own timer. */
    public void serve(Caller caller, StoredKey prefix, long cursor) {
        waits.end(caller.id());
        hold(caller.id(), prefix, cursor, TimeUnit.MICROSECONDS.toNanos(caller.timeoutMicros()), response -> {
            if (!(response instanceof GroupChangesResponse changes && changes.cursor() == cursor)) {
                caller.reply(response);
            }
        });
    }

    private void hold(Object id, StoredKey prefix, long cursor, long nanos, Consumer<Response> answer) {
        Log log = waits.isFull() ? null : logs.open(prefix);
        if (log == null) {
            answer.accept(new Rejection(Rejection.Reason.OVERLOADED, "no room for more watches: retry later"));
        } else if (log.cursor != cursor) {
            answer.accept(log.since(cursor));
        } else {
            long arrival = arrivals++;
            log.waiting.put(arrival, id);
            waits.add(id, prefix, nanos, waits.misplacement(services.self()), none -> {
                log.waiting.remove(arrival);
                log.wasUsed = true;
                answer.accept(log.since(cursor));
            });
        }
    }

    /** Logs a commit. Its long polls end in a later task, so that the keys of one batch share a response. */
    public void committed(StoredKey key) {
        logs.committed(key, log -> {
            if (due.isEmpty() && !log.waiting.isEmpty()) {
                services.lane().executeLater(this::wake);
            }
            due.addAll(log.waiting.values());
            log.waiting.clear();
        });
    }

    private void wake() {
        for (int i = 0; i < ChangeWaits.WAKES_PER_TASK_MAX && !due.isEmpty(); i++) {
            waits.end(due.remove());
        }
        if (!due.isEmpty()) {
            services.lane().executeLater(this::wake);
        }
    }
}

package io.dynamo.core.coordinator;

import io.dynamo.api.Outcome;
import io.dynamo.api.QuorumException;
import io.dynamo.api.UnavailableException;
import io.dynamo.core.coordinator.ChangeLogs.Log;
import io.dynamo.core.peer.Caller;
import io.dynamo.core.peer.LaneServices;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.runtime.Lane;
import io.dynamo.core.wire.Message.Response;
import io.dynamo.core.wire.ReplicaProtocol.GroupChangesResponse;
import io.dynamo.core.wire.ReplicaProtocol.PollGroupRequest;
import io.dynamo.core.wire.ReplicaProtocol.Rejection;
import io.dynamo.spi.internal.KeyGroups;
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
 * Holds the {@linkplain io.dynamo.internal.watch long polls} of watches on a {@linkplain KeyGroups key group}. A long
 * poll carries a cursor into one primary replica's {@linkplain ChangeLogs change log}, and is answered when that log
 * has later entries (ADR 0069). {@link KeyLongPolls} counts them, limits them and times them out, together with the
 * long polls on single keys.
 *
 * <p>Confined to one {@link Lane}.
 */
public final class GroupLongPolls {
    private final LaneServices services;
    private final KeyLongPolls longPolls;
    private final ChangeLogs logs;
    // The ids of the long polls that have changes to report.
    private final Queue<Object> due = new ArrayDeque<>();
    private long arrivals;

    /** {@code prefixBytes} is the memory of the watched prefixes on all lanes of the node. */
    public GroupLongPolls(LaneServices services, KeyLongPolls longPolls, AtomicLong prefixBytes, int lanes) {
        this.services = services;
        this.longPolls = longPolls;
        this.logs = new ChangeLogs(services, prefixBytes, lanes);
    }

    /**
     * Starts a long poll at one of the primaries that are up. A cursor is valid at only one primary, so their order is
     * stable and ignores response times: this node, then its zone, then the order of the preference list.
     *
     * @param rank selects the primary: its index in that order, modulo their number
     * @param isForClient whether the caller is a remote client, which has already applied the rank in choosing this
     *     node; if this node is a primary, it then holds the long poll itself
     */
    public void await(
            StoredKey prefix,
            int rank,
            long cursor,
            long nanos,
            boolean isForClient,
            CompletableFuture<GroupChangesResponse> result) {
        PreferenceList list = PreferenceList.of(services.routing(), prefix.store(), prefix.partition());
        List<Peer> primaries = Arrays.stream(list.peers(), 0, list.primaryCount())
                .filter(Peer::isUp)
                .sorted(Comparator.comparingInt(peer -> peer.isSelf() ? -1 : Long.signum(peer.distanceNanos())))
                .toList();
        if (primaries.isEmpty()) {
            result.completeExceptionally(new QuorumException(
                    "long poll for " + prefix + " with pr = 1", Outcome.NOT_APPLIED, 1, 0, List.of(), null));
            return;
        }
        Peer primary =
                primaries.get(isForClient && primaries.get(0).isSelf() ? 0 : Math.floorMod(rank, primaries.size()));
        Consumer<Response> answer = response -> {
            if (response instanceof GroupChangesResponse changes) {
                result.complete(changes);
            } else if (response instanceof Rejection rejection) {
                fail(prefix, "node " + primary.id() + ": " + rejection.reason() + ", " + rejection.detail(), result);
            }
            longPolls.end(result);
        };
        if (primary.isSelf()) {
            hold(result, prefix, cursor, nanos, answer);
        } else {
            var request = new PollGroupRequest(prefix.store(), prefix.key(), cursor);
            longPolls.forward(result, prefix, nanos, primary, request, answer, ignored -> {
                // Unless a response has completed the result already, report that nothing has changed.
                result.complete(new GroupChangesResponse(cursor, /* isReset= */ false, List.of()));
                return !result.isCancelled();
            });
        }
        longPolls.endOnCancel(result);
    }

    private static void fail(StoredKey prefix, String reason, CompletableFuture<?> result) {
        result.completeExceptionally(new UnavailableException("long poll for " + prefix + ": " + reason));
    }

    /** Holds the long poll of another node. It gets no response if nothing changes, as that node has its own timer. */
    public void serve(Caller caller, StoredKey prefix, long cursor) {
        longPolls.end(caller.id());
        hold(caller.id(), prefix, cursor, TimeUnit.MICROSECONDS.toNanos(caller.timeoutMicros()), response -> {
            if (!(response instanceof GroupChangesResponse changes && changes.cursor() == cursor)) {
                caller.reply(response);
            }
        });
    }

    /** Answers at once if the cursor is not at the end of the local log; otherwise when the long poll ends. */
    private void hold(Object id, StoredKey prefix, long cursor, long nanos, Consumer<Response> answer) {
        Log log = longPolls.isFull() ? null : logs.open(prefix);
        if (log == null) {
            answer.accept(new Rejection(Rejection.Reason.OVERLOADED, "no room for more watches: retry later"));
        } else if (log.cursor != cursor) {
            answer.accept(log.since(cursor));
        } else {
            long arrival = arrivals++;
            log.waiting.put(arrival, id);
            longPolls.add(id, prefix, nanos, longPolls.routingChangeCheck(services.self()), ignored -> {
                log.waiting.remove(arrival);
                log.wasUsed = true;
                answer.accept(log.since(cursor));
            });
        }
    }

    /** Logs a commit. Its long polls end in a later task, so that the keys of one batch share a response. */
    public void onCommit(StoredKey key) {
        logs.onCommit(key, log -> {
            if (due.isEmpty() && !log.waiting.isEmpty()) {
                services.lane().executeLater(this::endDueLongPolls);
            }
            due.addAll(log.waiting.values());
            log.waiting.clear();
        });
    }

    private void endDueLongPolls() {
        for (int i = 0; i < KeyLongPolls.WAKES_PER_TASK_MAX && !due.isEmpty(); i++) {
            longPolls.end(due.remove());
        }
        if (!due.isEmpty()) {
            services.lane().executeLater(this::endDueLongPolls);
        }
    }
}

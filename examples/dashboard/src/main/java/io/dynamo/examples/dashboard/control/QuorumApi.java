package io.dynamo.examples.dashboard.control;

import io.dynamo.api.DynamoException;
import io.dynamo.api.Outcome;
import io.dynamo.api.UnavailableException;
import io.dynamo.api.admin.ClusterAdmin.Phase;
import io.dynamo.api.admin.StoreQuorum;
import io.dynamo.dashboard.http.HttpCall;
import io.dynamo.dashboard.http.Input;
import io.dynamo.dashboard.http.Problem;
import io.dynamo.dashboard.http.ProblemException;
import io.dynamo.dashboard.model.ClusterOverview.Config;
import io.dynamo.dashboard.model.ClusterWatch;
import io.dynamo.dashboard.model.EventLog;
import io.dynamo.dashboard.model.EventLog.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import tools.jackson.databind.JsonNode;

/**
 * Changes N, R and W of the shown store (Dynamo §4.5). A request may name only some of them, so changes run one at a
 * time, and each starts from the result of the previous one.
 */
final class QuorumApi {

    /** Slightly longer than the nodes try to agree. */
    private static final Duration LIMIT = Duration.ofSeconds(25);

    private final DemoCluster backend;
    private final ClusterWatch watch;
    private final EventLog log;
    private final String store;
    private final Lock turn = new ReentrantLock(/* fair= */ true);

    /** Completes when the latest change has ended, with its failure if it had one. Guarded by {@link #turn}. */
    private CompletableFuture<Optional<Throwable>> latest = CompletableFuture.completedFuture(Optional.empty());

    QuorumApi(DemoCluster backend, ClusterWatch watch, EventLog log, String store) {
        this.backend = backend;
        this.watch = watch;
        this.log = log;
        this.store = store;
    }

    /** {@code POST /api/cluster/config}. */
    Object configure(HttpCall call) {
        JsonNode body = Input.object(call);
        Input.onlyFields(body, List.of("n", "r", "w"));
        awaitTurn();
        try {
            CompletableFuture<?> earlier = latest;
            watch.await(() -> earlier.isDone() || isBlocked(), LIMIT);
            if (!earlier.isDone()) {
                throw busy();
            }
            var unused = watch.fetchLayout();
            Config now = watch.config();
            int n = Input.number(body, "n", 1, backend.ids().size()).orElse(now.n());
            Config next = new Config(
                    n,
                    Input.number(body, "r", 1, n).orElse(Math.min(now.r(), n)),
                    Input.number(body, "w", 1, n).orElse(Math.min(now.w(), n)));
            if (!next.equals(now) && !apply(new StoreQuorum(store, n, next.r(), next.w()))) {
                call.status(202);
            }
            return watch.config();
        } finally {
            turn.unlock();
        }
    }

    private void awaitTurn() {
        try {
            if (!turn.tryLock(LIMIT.toSeconds(), TimeUnit.SECONDS)) {
                throw busy();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw busy();
        }
    }

    private static ProblemException busy() {
        return Problem.of(409, "Not now", "an earlier change of N, R or W is still waiting for some nodes")
                .exception();
    }

    /** Starts a change, and logs its result once that is known. Returns false if it is still waiting for some nodes. */
    private boolean apply(StoreQuorum wanted) {
        String settings = "N = " + wanted.n() + ", R = " + wanted.r() + ", W = " + wanted.w();
        CompletableFuture<Optional<Throwable>> change = backend.anyNode()
                .admin()
                .change(wanted)
                .toCompletableFuture()
                .handle((done, why) -> Optional.ofNullable(why).map(e -> Objects.requireNonNullElse(e.getCause(), e)));
        latest = change.thenApply(failure -> {
            String result = failure.map(why -> "The change to " + settings + describe(why))
                    .orElse("N is now " + wanted.n() + ", R " + wanted.r() + " and W " + wanted.w());
            log.add(Kind.NODE, result, List.of());
            return failure;
        });
        // The cluster confirms a change only after some more rounds. It is in effect once all running nodes use it.
        watch.await(() -> change.isDone() || isUsed(wanted) || isBlocked(), LIMIT);
        if (ClusterWatch.tryQuery(() -> isUsed(wanted)).orElse(false)) {
            change.complete(Optional.empty());
        }
        if (!change.isDone()) {
            log.add(Kind.NODE, "The change to " + settings + " is waiting for some nodes", List.of());
            return false;
        }
        latest.join().ifPresent(why -> {
            throw Problem.of(503, "Not confirmed", "The change to " + settings + describe(why))
                    .exception();
        });
        watch.reportOutcome(settings);
        return true;
    }

    private static String describe(Throwable failure) {
        boolean isUnknown = failure instanceof DynamoException e && e.outcome() == Outcome.UNKNOWN;
        String reason = failure instanceof UnavailableException
                ? "a majority of the nodes must be running, and reach each other"
                : failure.getMessage();
        return (isUnknown ? " failed, but may still take effect: " : " failed: ") + reason;
    }

    private boolean isUsed(StoreQuorum wanted) {
        return !backend.serving().isEmpty()
                && backend.serving().stream()
                        .map(node -> node.members())
                        .allMatch(members -> members.phase() == Phase.STABLE
                                && members.quorum(store).equals(wanted));
    }

    /** Returns whether moving partitions wait for a node that is down. */
    private boolean isBlocked() {
        return backend.anyNode().admin().members().phase() != Phase.STABLE
                && backend.ids().stream().anyMatch(id -> backend.node(id).isEmpty());
    }
}

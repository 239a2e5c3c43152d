package io.dynamo.examples.dashboard.control;

import io.dynamo.api.admin.ClusterAdmin;
import io.dynamo.api.admin.ClusterAdmin.Member;
import io.dynamo.api.admin.ClusterAdmin.Membership;
import io.dynamo.api.admin.ClusterAdmin.Move;
import io.dynamo.api.admin.ClusterAdmin.Phase;
import io.dynamo.api.admin.MembershipChange;
import io.dynamo.dashboard.backend.ClusterBackend;
import io.dynamo.dashboard.backend.NodeIds;
import io.dynamo.dashboard.http.HttpCall;
import io.dynamo.dashboard.http.Problem;
import io.dynamo.dashboard.http.ProblemException;
import io.dynamo.dashboard.model.ClusterWatch;
import io.dynamo.dashboard.model.EventLog;
import io.dynamo.dashboard.model.EventLog.Kind;
import io.dynamo.dashboard.page.RingApi;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds and removes nodes of the running cluster (Dynamo §4.8, §6.2), one at a time. A request returns at once with the
 * plan.
 */
final class MembersApi implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(MembersApi.class);
    private static final int ACCEPTED = 202;
    private static final int CONFLICT = 409;

    /** Slightly longer than the nodes try to agree. */
    private static final Duration AGREEMENT_LIMIT = Duration.ofSeconds(25);

    /** A change waits until members that are down are revived. */
    private static final Duration NO_LIMIT = Duration.ofDays(365);

    /**
     * What a change moves.
     *
     * @param node the node that joins or leaves
     * @param copies how many replicas of partitions are copied; each partition has N
     * @param owners the owner of each partition after the change
     * @param down whether the node is down, so that it hands nothing over
     */
    record Plan(String node, List<Moved> moves, int copies, List<String> owners, boolean down) {}

    /** The number of partitions that move from one owner to another. */
    record Moved(String from, String to, int partitions) {}

    private final DemoCluster backend;
    private final ClusterWatch watch;
    private final EventLog log;
    private final RingApi ring;
    private final ExecutorService changes = Executors.newSingleThreadExecutor(task -> {
        Thread thread = new Thread(task, "dashboard-members");
        thread.setDaemon(true);
        return thread;
    });

    MembersApi(DemoCluster backend, ClusterWatch watch, EventLog log, RingApi ring) {
        this.backend = backend;
        this.watch = watch;
        this.log = log;
        this.ring = ring;
    }

    /** {@code GET /api/nodes/plan}: what would move if a node were added or, with {@code ?remove=}, removed. */
    Object plan(HttpCall call) {
        String leaving = call.queryParam("remove");
        return plan(leaving == null ? arrival() : departure(ring.requireNodeId(leaving)));
    }

    private MembershipChange arrival() {
        String id = backend.nextId().orElseThrow(() -> conflict("all node ids from A to Z have been used"));
        return MembershipChange.join(id, 1, backend.regions().zoneOf(id));
    }

    /** A paused node is removed like a dead one, because it cannot hand over its partitions. */
    private MembershipChange departure(String id) {
        int n = watch.config().n();
        if (backend.ids().size() <= n) {
            throw conflict("each key has " + n + " replicas, which need as many nodes: add one first");
        }
        return backend.node(id).isPresent() ? MembershipChange.leave(id) : MembershipChange.remove(id);
    }

    private Plan plan(MembershipChange change) {
        if (!watch.runningChange().isEmpty()) {
            throw conflict("one change at a time: " + watch.runningChange());
        }
        if (members(change.node()).phase() != Phase.STABLE) {
            throw conflict("one change at a time: partitions are still moving; try again in a few seconds");
        }
        List<Move> moves = ring.movesOfStore(
                admin(change.node()).plan(change).toCompletableFuture().join());
        List<String> before =
                NodeIds.PAPER.format(backend.anyNode().inspect().placement().owners());
        List<String> after = ring.ownersAfter(before, moves);
        Map<List<String>, Integer> counts = new TreeMap<>(Comparator.comparing(List::toString));
        int copies = 0;
        for (Move move : moves) {
            List<String> fromTo = List.of(before.get(move.partition()), after.get(move.partition()));
            if (!fromTo.get(0).equals(fromTo.get(1))) {
                counts.merge(fromTo, 1, Integer::sum);
            }
            List<String> gained = new ArrayList<>(move.to());
            gained.removeAll(move.from());
            copies += gained.size();
        }
        List<Moved> moved = new ArrayList<>();
        counts.forEach((fromTo, count) -> moved.add(new Moved(fromTo.get(0), fromTo.get(1), count)));
        return new Plan(
                NodeIds.PAPER.format(change.node()),
                moved,
                copies,
                after,
                change.kind() == MembershipChange.Kind.REMOVE);
    }

    private static ProblemException conflict(String detail) {
        return Problem.of(CONFLICT, "Not now", detail).exception();
    }

    /** {@code POST /api/nodes}. */
    Object add(HttpCall call) {
        MembershipChange change = arrival();
        return begin(call, change, "joining", "has joined", () -> join(change.node()));
    }

    /** {@code DELETE /api/nodes/{id}}. A running node hands over its partitions first. */
    Object remove(HttpCall call) {
        MembershipChange change = departure(ring.requireNodeId(call.pathParam()));
        return begin(call, change, "leaving", "has left", () -> depart(change));
    }

    private synchronized Plan begin(HttpCall call, MembershipChange change, String doing, String done, Runnable work) {
        Plan plan = plan(change);
        String node = plan.node();
        if (change.kind() != MembershipChange.Kind.JOIN) {
            backend.leaving().add(change.node());
        }
        watch.beginChange(node + " is " + doing);
        log.add(Kind.NODE, node + " is " + doing + ": " + plan.copies() + " replicas are copied", List.of(node));
        changes.execute(() -> {
            String end = node + " " + done;
            try {
                work.run();
            } catch (RuntimeException e) {
                end = node + " is not " + doing + " any more: " + e.getMessage();
                LOG.warn("{}", end, e);
                backend.leaving().remove(change.node());
            }
            log.add(Kind.NODE, end, List.of(node));
            watch.endChange(end);
        });
        call.status(ACCEPTED);
        return plan;
    }

    private void join(String id) {
        try {
            backend.add();
        } catch (RuntimeException e) {
            if (backend.ids().contains(id) && member(id).isEmpty()) {
                backend.end(id);
            }
            throw e;
        }
        watch.await(() -> members(id).phase() == Phase.STABLE && member(id).isPresent(), NO_LIMIT);
    }

    /** Also watches the membership, because the node that was asked may fail before it answers. */
    private void depart(MembershipChange change) {
        String id = change.node();
        if (change.kind() == MembershipChange.Kind.REMOVE) {
            backend.kill(id);
        }
        CompletableFuture<Membership> answer = admin(id).change(change.forced()).toCompletableFuture();
        watch.await(() -> answer.isDone() || isDeparting(id), AGREEMENT_LIMIT);
        if (!isDeparting(id)) {
            throw new IllegalStateException(
                    "the other nodes have not agreed in time",
                    answer.handle((now, why) -> why).getNow(null));
        }
        watch.await(() -> members(id).phase() == Phase.STABLE && member(id).isEmpty(), NO_LIMIT);
        backend.end(id);
    }

    private boolean isDeparting(String id) {
        return member(id).map(Member::isLeaving).orElse(true);
    }

    private Optional<Member> member(String id) {
        return members(id).members().stream()
                .filter(member -> member.id().equals(id))
                .findFirst();
    }

    /** Returns the membership as seen by a node other than the given one. */
    private Membership members(String id) {
        return admin(id).members();
    }

    private ClusterAdmin admin(String except) {
        return backend.ids().stream()
                .filter(id -> !id.equals(except))
                .flatMap(id -> backend.node(id).stream())
                .findFirst()
                .orElseThrow(ClusterBackend::noNodeRunning)
                .admin();
    }

    @Override
    public void close() {
        changes.shutdownNow();
    }
}

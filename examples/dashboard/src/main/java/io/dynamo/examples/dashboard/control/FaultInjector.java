package io.dynamo.examples.dashboard.control;

import io.dynamo.dashboard.backend.ClusterBackend;
import io.dynamo.dashboard.backend.NodeIds;
import io.dynamo.dashboard.model.ClusterWatch;
import io.dynamo.dashboard.model.EventLog;
import io.dynamo.dashboard.model.EventLog.Kind;
import io.dynamo.dashboard.model.Sentences;
import io.dynamo.examples.dashboard.control.ClusterFaults.Fault;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Kills and revives nodes, cuts links and slows disks. Each change is logged and sent to the open pages. */
final class FaultInjector {

    private static final Duration DELIVERY_LIMIT = Duration.ofSeconds(10);

    /** The state of a node after it was killed or paused. */
    record Changed(String node, boolean up) {}

    /**
     * The state of a node after it was revived.
     *
     * @param hintsDelivered how many writes the other nodes have handed over to it
     */
    record Revived(String node, boolean up, long hintsDelivered) {}

    record Healed(List<Revived> nodes, int linksMended) {}

    private final DemoCluster backend;
    private final ClusterWatch watch;
    private final EventLog log;

    FaultInjector(DemoCluster backend, ClusterWatch watch, EventLog log) {
        this.backend = backend;
        this.watch = watch;
        this.log = log;
    }

    Changed kill(String id) {
        String shown = NodeIds.PAPER.format(id);
        if (backend.node(id).isPresent() || backend.isPaused(id)) {
            backend.kill(id);
            log.add(Kind.NODE, shown + " was killed", List.of(shown));
            watch.pollAndPublish();
        }
        return new Changed(shown, false);
    }

    Changed pause(String id) {
        String shown = NodeIds.PAPER.format(id);
        if (backend.node(id).isPresent()) {
            backend.pause(id);
            log.add(Kind.NODE, shown + " is paused", List.of(shown));
            watch.pollAndPublish();
        }
        return new Changed(shown, false);
    }

    Revived revive(String id) {
        String shown = NodeIds.PAPER.format(id);
        if (backend.node(id).isPresent()) {
            return new Revived(shown, true, 0);
        }
        long waiting = waitingFor(id);
        backend.revive(id);
        log.add(Kind.NODE, shown + " is back", List.of(shown));
        watch.pollAndPublish();
        awaitDelivery(id, DELIVERY_LIMIT);
        return new Revived(shown, true, Math.max(0, waiting - waitingFor(id)));
    }

    void slowDisk(String id, Duration delay) {
        if (delay.equals(backend.faults().disk(id))) {
            return;
        }
        backend.faults().slowDisk(id, delay);
        String shown = NodeIds.PAPER.format(id);
        String how =
                delay.isZero() ? " is as fast as before" : " needs " + delay.toMillis() + " ms more for each write";
        log.add(Kind.NODE, "The disk of " + shown + how, List.of(shown));
        watch.pollAndPublish();
    }

    /** Sets the fault of all links between two groups of nodes. Logs only a real change. */
    void links(List<String> from, List<String> to, Fault fault, boolean oneWay) {
        List<ClusterBackend.Link> before = backend.faults().links();
        for (String a : from) {
            for (String b : to) {
                backend.faults().set(a, b, fault);
                if (!oneWay) {
                    backend.faults().set(b, a, fault);
                }
            }
        }
        if (!backend.faults().links().equals(before)) {
            log.add(Kind.NODE, words(from, to, fault, oneWay), NodeIds.PAPER.format(from));
            watch.pollAndPublish();
        }
    }

    private static String words(List<String> from, List<String> to, Fault fault, boolean oneWay) {
        String link = Sentences.and(NodeIds.PAPER.format(from))
                + (oneWay ? " to " : " and ")
                + Sentences.and(NodeIds.PAPER.format(to));
        List<String> what = new ArrayList<>();
        if (fault.isCut()) {
            what.add("is cut");
        }
        if (!fault.delay().isZero()) {
            what.add("has " + fault.delay().toMillis() + " ms of extra latency");
        }
        if (fault.loss() > 0) {
            what.add("has " + Math.round(fault.loss() * 100) + " % packet loss");
        }
        String which = from.size() * to.size() > 1 ? "Every link" : "The link";
        return which + (oneWay ? " from " : " between ") + link + " "
                + (what.isEmpty() ? "works again" : Sentences.and(what));
    }

    /** Repairs every link and disk, and revives every node. */
    Healed heal() {
        int links = backend.faults().links().size();
        backend.ids().forEach(id -> slowDisk(id, Duration.ZERO));
        backend.faults().clear();
        // Paused nodes first, because a starting node waits for them.
        List<String> down = backend.ids().stream()
                .filter(id -> backend.node(id).isEmpty())
                .sorted(Comparator.comparing(id -> !backend.isPaused(id)))
                .toList();
        List<Revived> revived = down.stream().map(this::revive).toList();
        if (links > 0) {
            log.add(Kind.NODE, "Every link works again", List.of());
        }
        watch.pollAndPublish();
        backend.ids().forEach(id -> awaitDelivery(id, DELIVERY_LIMIT));
        return new Healed(revived, links);
    }

    /** Returns how many hints and missed writes the running nodes have for a member. */
    private long waitingFor(String target) {
        return waitingFor(target, backend.ids());
    }

    private long waitingFor(String target, List<String> holders) {
        return watch.viewsOf(target, holders)
                .mapToLong(member -> member.getHints() + member.getMissedWrites())
                .sum();
    }

    /** Waits until the nodes that can reach a member have delivered all its writes, or until the time limit. */
    private void awaitDelivery(String target, Duration limit) {
        List<String> holders = backend.ids().stream()
                .filter(id -> !backend.faults().get(id, target).isCut())
                .toList();
        watch.await(() -> waitingFor(target, holders) == 0, limit);
    }
}

package io.dynamo.tests.sim;

import io.dynamo.testkit.internal.SeededRandom;
import io.dynamo.testkit.internal.VirtualCluster;
import io.dynamo.testkit.internal.VirtualNetwork;
import io.dynamo.tests.sim.Step.Fault;
import java.util.ArrayList;
import java.util.List;

/** Injects the faults of links. */
final class LinkFaults {

    private static final int SLOWER_MAX = 30;

    private final VirtualCluster cluster;
    private final VirtualNetwork network;
    private final After after;

    private record Link(String from, String to) {}

    /** Schedules a task, unless the faults end before. */
    interface After {
        void accept(long nanos, Runnable what);
    }

    LinkFaults(VirtualCluster cluster, After after) {
        this.cluster = cluster;
        this.after = after;
        this.network = cluster.network();
    }

    /** Starts a fault around a node; the returned task ends it. */
    Runnable strike(Fault fault, String id, List<String> primaries, SeededRandom random) {
        return switch (fault.kind()) {
            case ISOLATE -> cut(between(List.of(id), all()));
            case HALVES, SPLIT -> cut(halves(shuffled(random)));
            case BRIDGE -> cut(bridge(id, shuffled(random)));
            // In a ring of three, every node is a neighbor of all others.
            case MAJORITY_RING ->
                cut(all().size() < 4 ? bridge(id, shuffled(random)) : notNeighbours(shuffled(random)));
            case ONE_WAY -> cut(oneWay(id, random));
            case PRIMARIES_CUT -> cut(between(primaries, all()));
            case CLOG -> clog(id, fault.lastsNanos());
            case SWIZZLE_CLOG -> swizzle(random, fault.lastsNanos());
            case SLOW_PEER -> slow(id, 2 + random.below(SLOWER_MAX - 1));
            default -> throw new IllegalArgumentException(fault.kind() + " is not a fault of links");
        };
    }

    private Runnable cut(List<Link> links) {
        // The nodes may get other addresses meanwhile.
        List<Runnable> ends = new ArrayList<>();
        for (Link link : links) {
            int from = port(link.from());
            int to = port(link.to());
            network.disconnect(from, to);
            ends.add(() -> network.reconnect(from, to));
        }
        return () -> ends.forEach(Runnable::run);
    }

    private List<Link> between(List<String> some, List<String> others) {
        List<Link> links = new ArrayList<>();
        for (String one : some) {
            for (String other : others) {
                // Two nodes of the first group appear twice, once for each of them.
                if (!one.equals(other)) {
                    links.add(new Link(one, other));
                    links.add(new Link(other, one));
                }
            }
        }
        return links;
    }

    private List<Link> halves(List<String> ids) {
        int half = ids.size() / 2;
        return between(ids.subList(0, half), ids.subList(half, ids.size()));
    }

    /** Returns the links between two halves of the other nodes; this node reaches both. */
    private List<Link> bridge(String id, List<String> ids) {
        ids.remove(id);
        return halves(ids);
    }

    private List<Link> notNeighbours(List<String> ids) {
        int reach = Math.max(1, ids.size() / 4);
        List<Link> links = new ArrayList<>();
        for (int i = 0; i < ids.size(); i++) {
            for (int j = 0; j < ids.size(); j++) {
                int apart = Math.min(Math.floorMod(i - j, ids.size()), Math.floorMod(j - i, ids.size()));
                if (apart > reach) {
                    links.add(new Link(ids.get(i), ids.get(j)));
                }
            }
        }
        return links;
    }

    private List<Link> oneWay(String id, SeededRandom random) {
        List<Link> links = new ArrayList<>();
        boolean outward = random.happens(0.5);
        for (String other : all()) {
            if (!other.equals(id) && random.happens(0.7)) {
                links.add(outward ? new Link(id, other) : new Link(other, id));
            }
        }
        return links;
    }

    private Runnable clog(String id, long lastsNanos) {
        long until = cluster.scheduler().nowNanos() + lastsNanos;
        for (Link link : between(List.of(id), all())) {
            network.clog(port(link.from()), port(link.to()), until);
        }
        return () -> {};
    }

    private Runnable swizzle(SeededRandom random, long lastsNanos) {
        List<String> ids = new ArrayList<>(all());
        int victims = 1 + random.below(ids.size());
        long each = Math.max(1, lastsNanos / (2L * victims));
        for (int i = 0; i < victims; i++) {
            String victim = ids.remove(random.below(ids.size()));
            long freed = lastsNanos / 2 + each * random.below(victims);
            long closed = each * i;
            after.accept(closed, () -> clog(victim, freed - closed));
        }
        return () -> {};
    }

    private Runnable slow(String id, int factor) {
        network.setDelayFactor(port(id), factor);
        return () -> network.setDelayFactor(port(id), 1);
    }

    private List<String> all() {
        return cluster.ids();
    }

    private List<String> shuffled(SeededRandom random) {
        List<String> rest = new ArrayList<>(all());
        List<String> shuffled = new ArrayList<>();
        while (!rest.isEmpty()) {
            shuffled.add(rest.remove(random.below(rest.size())));
        }
        return shuffled;
    }

    private int port(String id) {
        return cluster.machine(id).port();
    }
}

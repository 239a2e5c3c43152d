package io.dynamo.tests.sim;

import io.dynamo.core.node.NodeCore;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.testkit.internal.FaultKind;
import io.dynamo.testkit.internal.SimulatedMachine;
import io.dynamo.testkit.internal.SimulatedSettings;
import io.dynamo.testkit.internal.SimulationProfile;
import io.dynamo.testkit.internal.VirtualCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Bounds the time by which the cluster may set and judge expiry. A clock that is far from the others does not widen the
 * bounds, whichever node is asked.
 */
final class TrueTime {

    // Clocks count in milliseconds, and a version is stored shortly after it was created.
    private static final long ROUNDING_MILLIS = 5;
    private static final long REQUEST_NANOS = 1_500_000_000L;

    private final VirtualCluster cluster;
    private final long marginMillis;
    // The members that each process knows the clocks of, and since when, by node and run.
    private final Map<String, Map<String, Long>> reached = new TreeMap<>();
    private long slowestMillis;
    private long fastestMillis;
    private long doubtedUntilNanos = -1;

    /** The bounds at one instant, in milliseconds since 1970. */
    record Interval(long nanos, long earliestMillis, long latestMillis) {

        Interval including(long millis) {
            return new Interval(nanos, Math.min(earliestMillis, millis), Math.max(latestMillis, millis));
        }
    }

    TrueTime(VirtualCluster cluster, SimulationProfile profile) {
        this.cluster = cluster;
        // A node reads the other clocks to within clock.skew-max, and uses its own one up to the same distance from
        // them.
        this.marginMillis = profile.faults().kinds().contains(FaultKind.CLOCK_JUMP)
                ? 2 * SimulatedSettings.clockSkewMax(profile).toMillis()
                : ROUNDING_MILLIS;
    }

    /** Returns the current bounds. Must also be called just before each jump of a clock. */
    Interval now() {
        long nanos = cluster.scheduler().nowNanos();
        long millis = cluster.clock().millis();
        List<String> jumped = new ArrayList<>();
        for (SimulatedMachine machine : cluster.machines()) {
            long error = machine.clock.wallMillis(nanos) - millis;
            if (machine.clock.jumps() == 0) {
                slowestMillis = Math.min(slowestMillis, error);
                fastestMillis = Math.max(fastestMillis, error);
            } else {
                jumped.add(machine.member.id());
            }
        }
        for (String id : cluster.ids()) {
            if (!knowsMajority(id, jumped)) {
                doubtedUntilNanos = nanos + REQUEST_NANOS;
            }
        }
        return new Interval(nanos, millis + slowestMillis - marginMillis, millis + fastestMillis + marginMillis);
    }

    /** Returns whether a node knew more right clocks than wrong ones at the previous call. */
    private boolean knowsMajority(String id, List<String> jumped) {
        NodeCore core = cluster.core(id);
        if (core == null) {
            return true;
        }
        long nanos = cluster.scheduler().nowNanos();
        Map<String, Long> known = knownTo(id);
        long startNanos = known.computeIfAbsent(id, self -> nanos);
        if (cluster.members().areChangesEnabled()) {
            // A node forgets a clock as soon as its member is removed, even if that member is still running.
            ClusterState state = cluster.members().latest();
            known.keySet()
                    .removeIf(other ->
                            state.member(other) != null && !state.currentIds().contains(other));
            known.keySet().removeAll(cluster.members().departed());
        }
        boolean knows =
                known.keySet().stream().filter(other -> !jumped.contains(other)).count() > jumped.size();
        for (Peer peer : core.routing().preferenceList(0)) {
            if (peer.isLinked() && !peer.isSelf()) {
                known.putIfAbsent(peer.id(), nanos);
                // The peer has passed on at least the clocks that it knew before this process started.
                knownTo(peer.id()).forEach((other, sinceNanos) -> {
                    if (sinceNanos < startNanos) {
                        known.putIfAbsent(other, nanos);
                    }
                });
            }
        }
        return knows;
    }

    private Map<String, Long> knownTo(String id) {
        return reached.computeIfAbsent(id + cluster.machine(id).runs, run -> new TreeMap<>());
    }

    /** Returns whether any node may have followed a wrong clock since a time. */
    boolean wasInDoubtSince(long nanos) {
        return doubtedUntilNanos >= nanos;
    }

    /** Returns the time of the slowest clock. */
    long slowestMillis() {
        return cluster.machines().stream()
                .mapToLong(
                        machine -> machine.clock.wallMillis(cluster.scheduler().nowNanos()))
                .min()
                .orElseThrow();
    }
}

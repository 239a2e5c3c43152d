package io.dynamo.tests.sim;

import io.dynamo.testkit.internal.FaultKind;
import io.dynamo.testkit.internal.SeededRandom;
import io.dynamo.testkit.internal.SimulationProfile;
import io.dynamo.testkit.internal.VirtualCluster;
import io.dynamo.tests.check.History;
import io.dynamo.tests.sim.Step.Fault;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Injects the faults of a plan and ends each after its duration. */
final class Nemesis {

    private static final long STOPPING_NANOS = 100_000_000L;

    private final VirtualCluster cluster;
    private final InvariantChecker checker;
    private final History history;
    private final Plan plan;
    private final LinkFaults links;
    // The number of active faults by kind and node. The last one to end restores the normal state.
    private final Map<String, Integer> lasting = new TreeMap<>();
    // The nodes that may lose acknowledged data, if writes are not synced.
    private final List<String> destructible;
    private final DiskLosses losses;
    private final MemberFaults memberFaults;
    private final ClockFaults clocks;
    private final Snapshots snapshots;
    private boolean isStopped;

    Nemesis(VirtualCluster cluster, InvariantChecker checker, Plan plan) {
        this.cluster = cluster;
        this.checker = checker;
        this.history = checker.history;
        this.plan = plan;
        this.links = new LinkFaults(cluster, this::after);
        this.destructible = destructible();
        this.memberFaults = new MemberFaults(cluster, history, plan.profile().shape(), this::after);
        this.losses = new DiskLosses(cluster, checker, this::after);
        this.clocks = new ClockFaults(cluster, checker, this::after);
        this.snapshots = new Snapshots(cluster, checker, losses, this::after);
    }

    /**
     * Draws the nodes that may lose data. An acknowledged write is lost if W nodes lose it. In most runs fewer than W
     * are affected, so that every acknowledged write must survive.
     */
    private List<String> destructible() {
        SimulationProfile.Shape shape = plan.profile().shape();
        SeededRandom random = cluster.scheduler().random("atlas");
        List<String> ids = new ArrayList<>(cluster.ids());
        if (!shape.synced() && random.happens(0.7)) {
            while (ids.size() > shape.w() - 1) {
                ids.remove(random.below(ids.size()));
            }
        }
        return ids;
    }

    void start() {
        for (Fault fault : plan.steps(Fault.class)) {
            after(fault.atNanos(), () -> strike(fault));
        }
    }

    void stop() {
        isStopped = true;
        clocks.correctAll();
    }

    private void strike(Fault fault) {
        SeededRandom random = cluster.scheduler().random("fault/" + fault.number());
        String id = cluster.ids().get(random.below(cluster.ids().size()));
        String kind = fault.kind().name().toLowerCase(Locale.ROOT).replace('_', ' ');
        history.happened(
                cluster.now().toNanos(), "-- " + kind + " (" + id + ", " + fault.lastsNanos() / 1_000_000 + " ms)");
        checker.outages.began(fault);
        if (fault.kind() == FaultKind.HALVES) {
            checker.occurred(Feature.PARTITIONS);
        }
        switch (fault.kind()) {
            case CRASH -> crash(id, fault.lastsNanos());
            case POWER_CUT -> cluster.ids().forEach(each -> crash(each, random.between(1, fault.lastsNanos())));
            case ROLLING_RESTART -> rollingRestart(fault.lastsNanos(), random);
            case PAUSE, STALL -> cluster.pause(id, Duration.ofNanos(fault.lastsNanos()));
            case SLOW_DISK -> {
                cluster.machine(id).disk.setDelayFactor(2 + random.below(99));
                lasts(fault, id, () -> cluster.machine(id).disk.setDelayFactor(1));
            }
            case FULL_DISK -> {
                cluster.machine(id).disk.setFull(true);
                lasts(fault, id, () -> cluster.machine(id).disk.setFull(false));
            }
            case HUNG_DISK -> {
                cluster.hangDisk(id, true);
                lasts(fault, id, () -> cluster.hangDisk(id, false));
            }
            case SLOW_PEER -> lasts(fault, id, links.strike(fault, id, List.of(), random));
            case LOST_SUFFIX -> losses.loseSuffix(id, random);
            case WIPE -> losses.wipe(id, fault.lastsNanos());
            case OLD_COPY -> snapshots.take(random, fault.lastsNanos());
            case JOIN -> memberFaults.join();
            case LEAVE -> memberFaults.leave(id);
            case REMOVE -> memberFaults.remove(id, losses);
            case REPLACE -> memberFaults.replace(id);
            case MOVE -> memberFaults.move(id, () -> crash(id, fault.lastsNanos()));
            case ABORT -> memberFaults.abort();
            case QUORUM -> memberFaults.changeQuorum(random);
            case SPLIT -> {
                after(fault.lastsNanos(), links.strike(fault, id, List.of(), random));
                memberFaults.compete();
            }
            case CLOCK_JUMP -> clocks.jump(id, random, fault.lastsNanos());
            case CLOCK_STROBE -> clocks.strobe(id, random, fault.lastsNanos());
            default -> after(fault.lastsNanos(), links.strike(fault, id, primaries(random), random));
        }
    }

    /** Ends a fault after its duration, unless another one of its kind is active on that node. */
    private void lasts(Fault fault, String id, Runnable end) {
        String what = fault.kind() + "/" + id;
        lasting.merge(what, 1, Integer::sum);
        after(fault.lastsNanos(), () -> {
            if (lasting.merge(what, -1, Integer::sum) == 0) {
                end.run();
            }
        });
    }

    private void crash(String id, long lastsNanos) {
        boolean isSynced = plan.profile().shape().synced();
        if (cluster.machine(id).run == null || (!isSynced && !destructible.contains(id))) {
            return;
        }
        cluster.crash(id);
        if (!isSynced) {
            history.destroyed(id, cluster.now().toNanos());
            checker.disks.lostData(List.of());
        }
        after(lastsNanos, () -> cluster.restart(id));
    }

    /** Stops the nodes cleanly, like an operator, or kills them without waiting, like a script. */
    private void rollingRestart(long lastsNanos, SeededRandom random) {
        boolean isClean = random.happens(0.5);
        long each = lastsNanos / cluster.ids().size();
        for (int i = 0; i < cluster.ids().size(); i++) {
            String id = cluster.ids().get(i);
            after(i * each, () -> {
                if (isClean) {
                    cluster.stop(id);
                    after(each * 9 / 10, () -> restartWhenDown(id));
                } else {
                    crash(id, each * 9 / 10);
                }
            });
        }
    }

    private void restartWhenDown(String id) {
        if (cluster.machine(id).isStopping()) {
            after(STOPPING_NANOS, () -> restartWhenDown(id));
        } else {
            cluster.restart(id);
        }
    }

    /** Returns the primaries of one of the workload's keys. */
    private List<String> primaries(SeededRandom random) {
        List<String> names = plan.allKeys();
        return names.isEmpty() ? List.of() : checker.disks.primaries(names.get(random.below(names.size())));
    }

    private void after(long nanos, Runnable what) {
        cluster.scheduler().at(cluster.scheduler().nowNanos() + nanos, null, () -> {
            if (!isStopped) {
                what.run();
            }
        });
    }
}

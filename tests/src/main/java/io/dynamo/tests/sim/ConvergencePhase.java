package io.dynamo.tests.sim;

import io.dynamo.api.AsyncStore;
import io.dynamo.api.Codec;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Option;
import io.dynamo.api.ReadResult;
import io.dynamo.api.Reconciler;
import io.dynamo.core.coordinator.CoordinatedRead;
import io.dynamo.core.coordinator.ReadPlan;
import io.dynamo.core.node.NodeCore;
import io.dynamo.core.versioning.Version;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.spi.KeySpace;
import io.dynamo.testkit.internal.FaultKind;
import io.dynamo.testkit.internal.Members;
import io.dynamo.testkit.internal.SimulationProfile;
import io.dynamo.testkit.internal.VirtualCluster;
import io.dynamo.tests.check.Exemption;
import io.dynamo.tests.check.ReadEvent;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Ends all faults and checks that the cluster converges. Every operation must succeed again. A read of all N replicas
 * must make them equal, byte for byte (I4). All nodes must agree on the state of the members' data directories (I10).
 */
final class ConvergencePhase {

    private static final Duration LONGEST_WAIT = Duration.ofMinutes(10);
    private static final Duration MOVING_LIMIT = Duration.ofMinutes(2);
    private static final Duration POLL = Duration.ofMillis(100);
    private static final Duration QUIET = Duration.ofSeconds(5);
    private static final Duration HANDOFF_LIMIT = Duration.ofSeconds(30);
    private static final Duration RECOVERY_LIMIT = Duration.ofSeconds(30);
    private static final Duration MAX_WAIT = Duration.ofSeconds(3);
    private static final Codec<String> CODEC = Codec.utf8();
    private static final Reconciler<String> SIBLINGS = Reconciler.siblings();
    private static final long TIMEOUT_NANOS = 1_000_000_000L;
    private static final int PURGES = 6;

    private final VirtualCluster cluster;
    private final InvariantChecker checker;
    private final Plan plan;
    // The common state of all replicas of the key that was read last.
    private @Nullable VersionSet converged;

    ConvergencePhase(VirtualCluster cluster, InvariantChecker checker, Plan plan) {
        this.cluster = cluster;
        this.checker = checker;
        this.plan = plan;
    }

    /** Lets time pass until a condition holds that is too expensive to test after each event. */
    static boolean poll(VirtualCluster cluster, BooleanSupplier condition, Duration limit) {
        Duration end = cluster.now().plus(limit);
        while (!condition.getAsBoolean()) {
            if (cluster.now().compareTo(end) >= 0) {
                return false;
            }
            cluster.run(POLL);
        }
        return true;
    }

    /** {@code finalReads} runs when the replicas have converged, and again when all tombstones have been purged. */
    void run(List<WatchChecker> watchers, Runnable finalReads) {
        cluster.heal();
        poll(cluster, () -> !cluster.isAnyBusy(), LONGEST_WAIT);
        if (cluster.members().areChangesEnabled()) {
            // Changes that were asked for before may begin now.
            cluster.run(QUIET);
            removeDeadJoiners();
            settle();
            restoreQuorum();
        }
        long healed = cluster.scheduler().nowNanos();
        cluster.run(QUIET);
        awaitRecovery();
        awaitHandoff();
        // After a loss of data, the primaries compare all partitions before any node is ready.
        poll(
                cluster,
                () -> cluster.ids().stream().allMatch(id -> cluster.machine(id).isReady()),
                RECOVERY_LIMIT);
        for (String id : cluster.ids()) {
            if (!cluster.machine(id).isReady()) {
                checker.violated("HEAL node " + id + " is not ready " + RECOVERY_LIMIT
                        + " after all recovery and handoff: " + problem(id));
            }
        }
        // From here on time passes, and late heartbeats may arrive.
        for (String id : cluster.ids()) {
            checker.seesAllUp(id);
            for (String store : List.of(Plan.SIBLINGS, VirtualCluster.LWW_STORE)) {
                probe(id, store, "probe-" + id);
            }
        }
        // A late frame may carry the only copy of a version.
        poll(cluster, () -> cluster.scheduler().nowNanos() > cluster.network().latestArrivalNanos(), LONGEST_WAIT);
        checker.durability.checkReplicas();
        cluster.run(checker.expiry.untilQuiet());
        new MissedWriteChecker(checker, plan).judge();
        new AntiEntropyChecker(cluster, checker, plan).judge(healed);
        plan.clientKeys().forEach(this::converge);
        finalReads.run();
        watchers.forEach(WatchChecker::awaitLastState);
        for (String key : plan.clientKeys()) {
            List<String> ids = cluster.ids();
            probe(
                    ids.get(cluster.scheduler().random("probe/" + key).below(ids.size())),
                    Disks.storeOf(key),
                    Disks.keyOf(key));
        }
        cluster.run(QUIET);
        new TombstoneChecker(cluster, checker, plan).judge();
        watchers.forEach(WatchChecker::awaitLastState);
        finalReads.run();
        judgeTrees();
        judgeTables();
    }

    /** Does what an operator has to do when a node dies while it joins. */
    private void removeDeadJoiners() {
        for (String id : cluster.members().deadJoiners()) {
            String voter = cluster.members().latest().voters().get(0);
            cluster.await(cluster.members().change(voter, state -> state.remove(id)), MOVING_LIMIT);
        }
    }

    private void settle() {
        if (!poll(cluster, cluster.members()::areSettled, MOVING_LIMIT)) {
            checker.violated("GROW the members have not settled " + MOVING_LIMIT + " after the faults: "
                    + cluster.members().latest() + "; " + problems());
        }
    }

    private List<String> problems() {
        return cluster.ids().stream().map(id -> id + ": " + problem(id)).toList();
    }

    private String problem(String id) {
        NodeCore core = cluster.core(id);
        return core == null
                ? "down"
                : core.health().problem() + " " + core.nodeHealth().recoveryProgress();
    }

    /** The checks below rely on the configured N. */
    private void restoreQuorum() {
        if (plan.profile().faults().kinds().contains(FaultKind.QUORUM)) {
            String any = cluster.ids().get(0);
            cluster.await(
                    cluster.members()
                            .change(
                                    any,
                                    state -> state.withQuorum(Members.CONFIGURED_QUORUM, Members.CONFIGURED_QUORUM)),
                    MOVING_LIMIT);
            cluster.run(QUIET);
            settle();
        }
    }

    /** Checks that gossip has spread the tables of data directories to all nodes (I10). */
    private void judgeTables() {
        Map<Long, List<String>> alike = new TreeMap<>();
        for (String id : cluster.ids()) {
            NodeCore core = cluster.core(id);
            if (core != null) {
                alike.computeIfAbsent(core.membership().directoryTableDigest(), table -> new ArrayList<>())
                        .add(id);
            }
        }
        if (alike.size() > 1) {
            checker.violated("I10 the tables of members differ: " + alike.values());
        }
    }

    private void judgeTrees() {
        for (String id : cluster.ids()) {
            String wrong = new MerkleTreeChecker(cluster.machine(id)).index();
            if (!wrong.isEmpty()) {
                checker.violated(wrong);
            }
        }
    }

    /** Waits until nodes that lost their disks have copied the data back. */
    private void awaitRecovery() {
        poll(cluster, () -> cluster.ids().stream().noneMatch(this::isRecovering), RECOVERY_LIMIT);
        for (String id : cluster.ids()) {
            if (isRecovering(id)) {
                checker.violated("HEAL node " + id + " has not recovered its data after " + RECOVERY_LIMIT);
            }
        }
    }

    private boolean isRecovering(String id) {
        NodeCore core = cluster.core(id);
        return core == null || core.nodeHealth().recoveryProgress().isPresent();
    }

    /** Waits until all hints and missed writes are delivered. */
    private void awaitHandoff() {
        poll(
                cluster,
                () -> cluster.ids().stream().allMatch(id -> hints(id).isEmpty() && missedWrites(id) == 0),
                HANDOFF_LIMIT);
        for (String id : cluster.ids()) {
            if (!hints(id).isEmpty()) {
                checker.violated(
                        "HEAL node " + id + " still has " + hints(id).size() + " hints after " + HANDOFF_LIMIT);
            }
            if (missedWrites(id) > 0) {
                checker.violated("HEAL node " + id + " still has " + missedWrites(id)
                        + " missed writes to deliver after " + HANDOFF_LIMIT);
            }
        }
    }

    private long missedWrites(String id) {
        NodeCore core = cluster.core(id);
        return core == null
                ? 0
                : core.hints().missedWrites().byTarget().values().stream()
                        .mapToLong(Long::longValue)
                        .sum();
    }

    private List<Map.Entry<byte[], byte[]>> hints(String id) {
        return cluster.machine(id).disk.scan(KeySpace.HINTS, new byte[0], null);
    }

    /** Checks that a get, a put and a delete succeed on a node. */
    private void probe(String id, String storeName, String key) {
        DynamoNode node = cluster.node(id);
        if (node == null) {
            return;
        }
        Reconciler<String> reconciler =
                storeName.equals(VirtualCluster.LWW_STORE) ? Reconciler.lastWriteWins() : SIBLINGS;
        AsyncStore<String> store = node.store(storeName, CODEC, reconciler).async();
        String value = TestValues.of("probe", 0);
        try {
            // Reads all N, because R and W may not overlap.
            ReadResult<String> before =
                    cluster.await(store.get(key, Option.r(plan.profile().shape().n())), MAX_WAIT);
            cluster.await(store.put(key, value, before.context()), MAX_WAIT);
            ReadResult<String> result = cluster.await(store.get(key), MAX_WAIT);
            SimulationProfile.Shape shape = plan.profile().shape();
            if (shape.r() + shape.w() > shape.n() && !result.siblings().contains(value)) {
                checker.violated("HEAL " + storeName + "/" + key + ": node " + id + " does not read its own write");
            }
            cluster.await(store.delete(key, result.context()), MAX_WAIT);
        } catch (RuntimeException e) {
            checker.violated(
                    "HEAL " + storeName + "/" + key + ": an operation on " + id + " failed: " + e.getMessage());
        }
    }

    /**
     * Checks that the replicas of a key are equal. A purge in progress has reached only some of them, so the check is
     * repeated.
     */
    private void converge(String key) {
        boolean isPurging = !plan.profile().bounds().purgeEvery().isZero();
        String wrong = differs(key);
        for (int tries = 0; isPurging && !wrong.isEmpty() && tries < PURGES; tries++) {
            cluster.run(QUIET);
            wrong = differs(key);
        }
        if (!wrong.isEmpty()) {
            checker.violated(wrong);
        }
        if (converged != null) {
            end(key, converged);
        }
    }

    /** Reads all replicas of a key; returns the difference between them, or an empty text. */
    private String differs(String key) {
        SimulationProfile.Shape shape = plan.profile().shape();
        String coordinator = cluster.ids().get(0);
        read(coordinator, key, new ReadPlan(shape.n(), 0, true, TIMEOUT_NANOS, false));
        poll(cluster, () -> checker.disks.copies(key).stream().distinct().count() <= 1, Duration.ofSeconds(1));
        converged = null;
        VersionSet first = null;
        for (String primary : checker.disks.primaries(key)) {
            VersionSet found = read(primary, key, new ReadPlan(1, 0, false, TIMEOUT_NANOS, false));
            if (found == null) {
                return "";
            }
            checker.found(primary, key, found);
            if (!Arrays.equals(
                    found.encoded(), checker.disks.record(primary, key).encoded())) {
                return "I4 " + key + ": " + primary + " returns " + found + " but its disk has "
                        + checker.disks.record(primary, key);
            }
            if (first != null && !Arrays.equals(first.encoded(), found.encoded())) {
                return "I4 " + key + ": replicas differ after a read of all N: " + first + " and " + found;
            }
            first = found;
        }
        converged = first;
        return "";
    }

    private void end(String key, VersionSet set) {
        List<Integer> values = new ArrayList<>();
        for (Version version : DotLedger.visible(Disks.storeOf(key), set).distinctWrites()) {
            byte[] value = version.value();
            if (value != null) {
                values.add(TestValues.numberIn(key, new String(value, StandardCharsets.UTF_8)));
            }
        }
        int most = checker.siblingsMax(key, plan.profile().bounds().siblingsMax()) + checker.forks(values);
        if (values.size() > plan.profile().bounds().siblingsMax()
                && !checker.history.exemptions.applies(Exemption.SIBLINGS_MERGED_BEYOND_LIMIT, values.size() <= most)) {
            checker.violated("I11 " + key + ": " + values.size() + " siblings; allowed: at most " + most);
        }
        long now = cluster.scheduler().nowNanos();
        checker.end(
                new ReadEvent(
                        key, values, new TreeSet<>(), new TreeSet<>(), now, now, "the end", List.of(), new TreeSet<>()),
                set);
    }

    private @Nullable VersionSet read(String id, String key, ReadPlan readPlan) {
        NodeCore core = cluster.core(id);
        if (core == null) {
            return null;
        }
        CompletableFuture<CoordinatedRead> future =
                core.requests().get(Disks.storeOf(key), Disks.keyOf(key).getBytes(StandardCharsets.UTF_8), readPlan);
        try {
            return cluster.await(future, MAX_WAIT).set();
        } catch (RuntimeException e) {
            checker.violated("HEAL " + key + ": a read on " + id + " failed: " + e.getMessage());
            return null;
        }
    }
}

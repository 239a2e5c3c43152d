package io.dynamo.tests.health;

import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.admin.Health;
import io.dynamo.testkit.internal.VirtualCluster;
import io.dynamo.tests.health.FaultMatrixSimTest.Result;
import io.dynamo.tests.health.SequentialCalls.Call;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.function.Predicate;

/**
 * Gives one fault to all primaries of a key, or to all nodes, while an application uses a last-write-wins store.
 *
 * <p>The law: calls may fail, but while its primaries are connected, a stored key is never read as missing. No update
 * starts from a value that it could not read, whatever the fault. When the fault ends, the cluster recovers without an
 * operator: all nodes become ready, every call succeeds, and every key is still there.
 */
record SharedFaultCell(Layout layout, SingleFault fault, boolean isOnAllNodes) implements FaultMatrixSimTest.Cell {

    static final String HEADER = String.format(
            "%-14s %-35s %5s %6s %5s %7s %8s", "layout", "fault", "calls", "failed", "stale", "missing", "recovery");

    /** Longer than it takes to detect a hung disk (ADR 0073). */
    private static final Duration LENGTH = Duration.ofSeconds(20);

    private static final int RECOVERY_SECONDS_MAX = 60;
    /** Links return one by one, and a node is ready before it has all of them. */
    private static final Duration RELINKING = Duration.ofSeconds(5);

    private static final int KEYS = 120;
    private static final int CALLS_PER_SECOND = 25;

    @Override
    public Result run() {
        long seed = toString().hashCode() + Long.getLong("fault.seed", 0);
        SplittableRandom random = new SplittableRandom(seed);
        // The draws of the calls depend on the product. The faults must not, or two builds could not be compared.
        SplittableRandom faultRandom = random.split();
        // The cache would hide the disk from these few keys.
        VirtualCluster cluster = layout.start(seed, DynamoConfig.empty().with("cache.bytes", "0"));
        List<String> members = cluster.ids().stream().filter(layout::keeps).toList();
        List<String> faulty = isOnAllNodes
                ? members
                : layout.primaries(cluster, "key" + random.nextInt(1_000)).stream()
                        .filter(layout::keeps)
                        .toList();
        List<String> keys = storeKeys(cluster, faulty);
        layout.beginChange(cluster);
        SequentialCalls calls = new SequentialCalls(
                cluster, Reconciler.lastWriteWins(), faulty, keys, node -> layout.regionOf(cluster, node), random);
        calls.run(Duration.ofSeconds(1), 150);

        faulty.forEach(node -> inject(cluster, node, faultRandom.split()));
        calls.run(LENGTH, CALLS_PER_SECOND);
        int recoverySeconds = 0;
        do {
            calls.run(Duration.ofSeconds(1), CALLS_PER_SECOND);
        } while (++recoverySeconds < RECOVERY_SECONDS_MAX && !members.stream().allMatch(id -> isReady(cluster, id)));
        Duration recovered = cluster.now().plus(RELINKING);
        calls.run(RELINKING.plusSeconds(5), CALLS_PER_SECOND);
        cluster.run(Duration.ofSeconds(4));

        List<String> violations = new ArrayList<>(cluster.brokenInvariants());
        members.stream()
                .filter(id -> !isReady(cluster, id))
                .forEach(id -> violations.add(
                        id + " has not recovered: " + cluster.open(id).health()));
        calls.ended.stream()
                .filter(call -> breaksLaw(call, recovered))
                .forEach(call -> violations.add("faulty " + faulty + ": " + call));
        if (count(calls, call -> call.start().compareTo(recovered) >= 0) < 30) {
            violations.add("too few calls were checked after the recovery");
        }
        if (violations.isEmpty() && numbers(cluster).keys().count() != KEYS) {
            violations.add("keys are lost");
        }
        return new Result(line(calls, recoverySeconds), violations);
    }

    /** Stores keys on all their primaries. At least half of the keys have only faulty ones. */
    private List<String> storeKeys(VirtualCluster cluster, List<String> faulty) {
        Store<String> numbers = numbers(cluster);
        List<String> keys = new ArrayList<>();
        for (int i = 0; keys.size() < KEYS; i++) {
            List<String> primaries = layout.primaries(cluster, "key" + i);
            if (keys.size() % 2 == 0 || primaries.stream().filter(layout::keeps).allMatch(faulty::contains)) {
                keys.add("key" + i);
                var unused = numbers.async().put("key" + i, "1", Option.w(layout.n), Option.pw(layout.n));
            }
        }
        cluster.run(Duration.ofSeconds(2));
        return keys;
    }

    private static Store<String> numbers(VirtualCluster cluster) {
        return cluster.open("a").store(SequentialCalls.STORE, Codec.utf8(), Reconciler.lastWriteWins());
    }

    /** Starts the fault. Healing a cluster leaves its clocks as they are, so this also schedules their correction. */
    private void inject(VirtualCluster cluster, String node, SplittableRandom random) {
        long beforeMillis = cluster.machine(node).clock.wallMillis(0);
        fault.inject(cluster, node, LENGTH, random);
        Duration error = Duration.ofMillis(cluster.machine(node).clock.wallMillis(0) - beforeMillis);
        cluster.after(LENGTH, () -> cluster.jumpClock(node, error.negated()));
    }

    /** While a member is being removed, the others only have to serve. */
    private boolean isReady(VirtualCluster cluster, String id) {
        Predicate<Health> check = layout == Layout.REMOVAL ? Health::serving : Health::ready;
        return cluster.isRunning(id) && check.test(cluster.node(id).health());
    }

    private boolean breaksLaw(Call call, Duration recovered) {
        boolean isRecovered = call.start().compareTo(recovered) >= 0;
        return call.foundNothing()
                ? call.isWrite() || fault.leavesNodeConnected() || isRecovered
                : call.failure() != null && isRecovered;
    }

    private String line(SequentialCalls calls, int recoverySeconds) {
        return String.format(
                Locale.ROOT,
                "%s %5d %6d %5d %7d %8d",
                this,
                calls.ended.size(),
                count(calls, call -> call.failure() != null),
                count(calls, call -> call.missed() != null),
                count(calls, Call::foundNothing),
                recoverySeconds);
    }

    private static long count(SequentialCalls calls, Predicate<Call> condition) {
        return calls.ended.stream().filter(condition).count();
    }

    /** Returns the columns that name this cell. */
    @Override
    public String toString() {
        return String.format("%-14s %-35s", layout, fault + (isOnAllNodes ? " on all nodes" : " on primaries"))
                .toLowerCase(Locale.ROOT);
    }

    /** Returns every layout with each fault, except the one that destroys every copy. */
    static List<SharedFaultCell> all() {
        List<SharedFaultCell> cells = new ArrayList<>();
        for (Layout layout : Layout.values()) {
            for (SingleFault fault : EnumSet.complementOf(EnumSet.of(SingleFault.WIPE))) {
                // With two regions, every node is a primary of every key.
                if (layout != Layout.TWO_REGIONS) {
                    cells.add(new SharedFaultCell(layout, fault, /* isOnAllNodes= */ false));
                }
                cells.add(new SharedFaultCell(layout, fault, /* isOnAllNodes= */ true));
            }
        }
        return cells;
    }
}

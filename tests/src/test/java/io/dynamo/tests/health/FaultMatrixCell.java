package io.dynamo.tests.health;

import io.dynamo.api.DynamoConfig;
import io.dynamo.core.codec.MessageFrame;
import io.dynamo.core.wire.Envelope;
import io.dynamo.core.wire.Message;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaRequest;
import io.dynamo.testkit.internal.VirtualCluster;
import io.dynamo.tests.health.FaultMatrixSimTest.Result;
import io.dynamo.tests.health.SequentialCalls.Call;
import io.dynamo.tests.health.SequentialCalls.Write;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Runs one layout with one or two faulty nodes, counts what an application sees, and checks the law. */
final class FaultMatrixCell implements FaultMatrixSimTest.Cell {

    static final String HEADER = String.format(
            "%-14s %-42s %5s %6s %5s %5s %8s", "layout", "faults", "calls", "failed", "stale", "slow", "messages");

    /** A hung disk takes longest to detect (ADR 0073). */
    private static final Duration DETECTION = Duration.ofSeconds(15);

    private static final Duration DETECTED = Duration.ofSeconds(10);
    private static final Duration SLOW = Duration.ofMillis(500);
    private static final int KEYS = 120;

    private final Layout layout;
    private final List<SingleFault> faults;
    // The other nodes that each read has asked, by its coordinator and request id.
    private final Map<String, Set<Integer>> askedByRead = new HashMap<>();
    private final List<String> violations = new ArrayList<>();
    private long messages;

    FaultMatrixCell(Layout layout, SingleFault... faults) {
        this.layout = layout;
        this.faults = List.of(faults);
    }

    @Override
    public Result run() {
        long seed = toString().hashCode() + Long.getLong("fault.seed", 0);
        SplittableRandom random = new SplittableRandom(seed);
        // The draws of the calls depend on the product. The faults must not, or two builds could not be compared.
        SplittableRandom faultRandom = random.split();
        VirtualCluster cluster = layout.start(seed, DynamoConfig.empty());
        List<String> faulty = chooseFaulty(cluster, random);
        SequentialCalls calls = new SequentialCalls(
                cluster,
                SequentialCalls.HIGHEST,
                faulty,
                chooseKeys(cluster, faulty),
                node -> layout.regionOf(cluster, node),
                random);
        calls.run(Duration.ofSeconds(1), 150);
        cluster.run(Duration.ofSeconds(1));
        layout.beginChange(cluster);
        calls.ended.clear();

        Duration detected = cluster.now().plusSeconds(faults.size()).plus(DETECTION);
        Duration end = detected.plus(DETECTED);
        cluster.network().tap((from, to, frame) -> count(MessageFrame.open(frame), to, cluster.now(), detected, end));
        for (int i = 0; i < faults.size(); i++) {
            faults.get(i).inject(cluster, faulty.get(i), end.minus(cluster.now()), faultRandom.split());
            calls.run(Duration.ofMillis(faultRandom.nextInt(1_000)), 40);
        }
        calls.run(detected.minus(cluster.now()), 20);
        calls.run(DETECTED.plusSeconds(3), 40);
        cluster.run(Duration.ofSeconds(4));

        checkLaw(calls, detected, end);
        violations.addAll(cluster.brokenInvariants());
        return new Result(line(calls), violations);
    }

    /** Chooses primaries of one partition, from the same region if it has two. */
    private List<String> chooseFaulty(VirtualCluster cluster, SplittableRandom random) {
        return layout.primaries(cluster, "key" + random.nextInt(1_000)).stream()
                .filter(layout::keeps)
                .sorted(Comparator.comparing(id -> layout.regionOf(cluster, id)))
                .limit(faults.size())
                .toList();
    }

    /** Chooses keys of which at least half have all faulty nodes as primaries, however large the cluster is. */
    private List<String> chooseKeys(VirtualCluster cluster, List<String> faulty) {
        List<String> keys = new ArrayList<>();
        for (int i = 0; keys.size() < KEYS; i++) {
            if (keys.size() % 2 == 0 || layout.primaries(cluster, "key" + i).containsAll(faulty)) {
                keys.add("key" + i);
            }
        }
        return keys;
    }

    private void count(Envelope envelope, int toPort, Duration now, Duration detected, Duration end) {
        messages += envelope.message() instanceof Message.Notice ? 0 : 1;
        if (envelope.message() instanceof GetReplicaRequest && isWithin(now, now, detected, end)) {
            askedByRead
                    .computeIfAbsent(envelope.from() + " " + envelope.request(), read -> new HashSet<>())
                    .add(toPort);
        }
    }

    private void checkLaw(SequentialCalls calls, Duration detected, Duration end) {
        // Two faulty nodes of the three that remain leave no quorum of healthy ones.
        boolean hasQuorum = layout != Layout.REMOVAL || faults.size() == 1;
        List<Call> covered = calls.ended.stream()
                .filter(call -> isWithin(call.start(), call.end(), detected, end))
                .toList();
        if (covered.size() < 30) {
            violations.add("only " + covered.size() + " calls were checked");
        }
        // Reads and writes also count on a faulty node, unless it is cut off from the others at times.
        Predicate<String> isConnected = node -> !calls.faulty.contains(node)
                || faults.get(calls.faulty.indexOf(node)).leavesNodeConnected();
        for (Call call : covered) {
            boolean hasFailed = call.failure() != null && hasQuorum && !calls.faulty.contains(call.node());
            Write missed = call.missed();
            boolean isStale = missed != null
                    && missed.start().compareTo(detected) >= 0
                    && isConnected.test(missed.node())
                    && isConnected.test(call.node());
            if (hasFailed || isStale) {
                violations.add("faulty " + calls.faulty + ": " + call);
            }
        }
        askedByRead.forEach((read, asked) -> {
            if (asked.size() > 2 * layout.n && !calls.faulty.contains(read.split(" ")[0])) {
                violations.add("read " + read + " asked " + asked.size() + " other nodes");
            }
        });
    }

    private static boolean isWithin(Duration start, Duration end, Duration earliest, Duration latest) {
        return start.compareTo(earliest) >= 0 && end.compareTo(latest) < 0;
    }

    private String line(SequentialCalls calls) {
        Predicate<Call> isOnHealthyNode = call -> !calls.faulty.contains(call.node());
        return String.format(
                Locale.ROOT,
                "%s %5d %6d %5d %5d %8.1f",
                this,
                count(calls, isOnHealthyNode),
                count(calls, isOnHealthyNode.and(call -> call.failure() != null)),
                count(calls, call -> call.missed() != null),
                count(
                        calls,
                        isOnHealthyNode.and(
                                call -> call.end().minus(call.start()).compareTo(SLOW) > 0)),
                (double) messages / calls.ended.size());
    }

    private static long count(SequentialCalls calls, Predicate<Call> condition) {
        return calls.ended.stream().filter(condition).count();
    }

    /** Returns the columns that name this cell. */
    @Override
    public String toString() {
        String names = faults.stream().map(SingleFault::name).collect(Collectors.joining(" + "));
        return String.format("%-14s %-42s", layout, names).toLowerCase(Locale.ROOT);
    }

    /**
     * Returns every layout with each fault alone, and then with each pair of faults. The faults that make the whole disk
     * unreadable are left to {@link SharedFaultCell} and {@link SingleFaultSimTest}.
     */
    static List<FaultMatrixCell> all() {
        SingleFault[] faults =
                EnumSet.range(SingleFault.CRASH, SingleFault.WRONG_CLOCK).toArray(SingleFault[]::new);
        List<FaultMatrixCell> cells = new ArrayList<>();
        for (Layout layout : Layout.values()) {
            Stream.of(faults).forEach(fault -> cells.add(new FaultMatrixCell(layout, fault)));
            for (SingleFault first : faults) {
                IntStream.range(first.ordinal(), faults.length)
                        .forEach(second -> cells.add(new FaultMatrixCell(layout, first, faults[second])));
            }
        }
        return cells;
    }
}

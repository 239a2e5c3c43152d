package io.dynamo.tests.sim;

import io.dynamo.api.Codec;
import io.dynamo.api.DynamoException;
import io.dynamo.api.Option;
import io.dynamo.api.ReadResult;
import io.dynamo.api.Reconciler;
import io.dynamo.api.document.Document;
import io.dynamo.testkit.internal.SeededRandom;
import io.dynamo.testkit.internal.VirtualCluster;
import io.dynamo.tests.sim.GroupWatchChecker.Group;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Runs two group watches on each store of values with contexts, records or counters. One of the two loses every wake-up.
 * Each opens at the start of the faults, in their midst, or after them.
 */
final class GroupWatches {

    private static final String GROUP = "{room}";
    static final String PREFIX = GROUP + "watched-";

    private static final String PROBE = Plan.SIBLINGS + "/" + PREFIX + "probe";
    private static final Duration OPENING_PERIOD = Duration.ofSeconds(10);
    private static final Duration OPENING_PAUSE = Duration.ofMillis(200);

    /** Much shorter than the interval of rescans, which would hide that wake-ups have ended. */
    private static final Duration WAKE_UP_LIMIT = Duration.ofMillis(1_500);

    private final VirtualCluster cluster;
    private final InvariantChecker checker;
    private final Plan plan;
    private final List<Planned> watches = new ArrayList<>();

    private record Planned(GroupWatchChecker<?> watch, Duration opensAt) {}

    GroupWatches(VirtualCluster cluster, InvariantChecker checker, Plan plan, Application application) {
        this.cluster = cluster;
        this.checker = checker;
        this.plan = plan;
        if (!plan.features().contains(Feature.GROUP_WATCHES)) {
            return;
        }
        for (String store : List.of(Plan.SIBLINGS, VirtualCluster.LWW_STORE)) {
            add(new Group<>(
                    store,
                    names(store),
                    Codec.utf8(),
                    WatchChecker.reconciler(store),
                    ReadResult::siblings,
                    (watcher, name) -> new WatchChecker(cluster, checker, plan, watcher, name)::called));
        }
        for (String store : List.of(Application.RECORDS, Application.COUNTERS)) {
            add(new Group<>(
                    store,
                    names(store),
                    Document.CODEC,
                    Document.RECONCILER,
                    ReadResult::value,
                    (watcher, name) -> read -> application.key(name).notified(watcher.groupWatchName(), read)));
        }
    }

    /** Moves three keys of five under the prefix, and one more into the rest of the group. */
    static String rename(String key) {
        return switch (Character.digit(key.charAt(key.length() - 1), 10) % 5) {
            case 2 -> GROUP + key;
            case 4 -> key;
            default -> PREFIX + key;
        };
    }

    private List<String> names(String store) {
        return Stream.concat(plan.allKeys().stream(), Stream.of(PROBE))
                .filter(name -> name.startsWith(store + "/" + PREFIX))
                .toList();
    }

    private <V> void add(Group<V> group) {
        if (group.names().isEmpty()) {
            return;
        }
        for (int i = 0; i < 2; i++) {
            String name = "group watcher " + i + " of " + group.store();
            SeededRandom random = new SeededRandom(plan.seed(), "opening/" + name);
            long delayNanos = random.happens(0.4) ? 0 : random.between(0, OPENING_PERIOD.toNanos() * 5 / 4);
            Watcher<V> watcher = new Watcher<>(cluster.scheduler(), name, i == 1, () -> WatchChecker.open(cluster));
            watches.add(new Planned(
                    new GroupWatchChecker<>(cluster, checker, group, watcher),
                    cluster.now().plusNanos(delayNanos)));
        }
    }

    /** Lets the first seconds of the run pass, and opens the watches that are due. */
    void openUnderFaults() {
        Duration end = cluster.now().plus(OPENING_PERIOD);
        List<Planned> pending = new ArrayList<>(watches);
        while (!pending.isEmpty() && cluster.now().compareTo(end) < 0) {
            pending.removeIf(planned -> cluster.now().compareTo(planned.opensAt) >= 0
                    && cluster.now().compareTo(end) < 0
                    && tryOpen(planned.watch));
            cluster.run(OPENING_PAUSE);
        }
    }

    private static boolean tryOpen(GroupWatchChecker<?> watch) {
        try {
            watch.open();
            return true;
        } catch (DynamoException e) {
            return false;
        }
    }

    /** Opens the remaining watches, and checks all of them. The replicas must have converged. */
    void awaitLastStates() {
        for (Planned planned : watches) {
            planned.watch.open();
            planned.watch.awaitLastState();
        }
    }

    /** Checks that wake-ups have outlasted the faults, and closes the watches. */
    void finish() {
        if (watches.isEmpty()) {
            return;
        }
        WatchChecker.open(cluster)
                .get(0)
                .store(Plan.SIBLINGS, Codec.utf8(), Reconciler.siblings())
                .put(
                        Disks.keyOf(PROBE),
                        TestValues.of("probe", 0),
                        Option.w(plan.profile().shape().n()));
        for (Planned planned : watches) {
            planned.watch.awaitWakeUp(PROBE, WAKE_UP_LIMIT);
            planned.watch.close();
        }
    }
}

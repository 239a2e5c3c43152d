package io.dynamo.tests.sim;

import io.dynamo.api.Codec;
import io.dynamo.api.Option;
import io.dynamo.api.ReadResult;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.core.versioning.Version;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.testkit.internal.VirtualCluster;
import io.dynamo.tests.check.Exemption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Checks that the watch of a group begins with the existing keys, reports no key outside its prefix, and ends with what
 * reads show (WATCH). The checkers of the key watch judge the order of each key's states (BACK).
 */
final class GroupWatchChecker<V> {
    private final VirtualCluster cluster;
    private final InvariantChecker checker;
    private final Group<V> group;
    private final Watcher<V> watcher;
    private final Map<String, Consumer<ReadResult<V>>> orderCheckers = new TreeMap<>();
    // The application's copy of the group. Like the other maps, it is indexed by store/key.
    private final Map<String, Object> shown = new TreeMap<>();

    /**
     * The watched keys of one store.
     *
     * @param names the keys that a run may write, as {@code store/key}
     * @param view returns the part of a read that an application uses
     * @param orderChecker creates the checker of one key for one watcher
     */
    record Group<V>(
            String store,
            List<String> names,
            Codec<V> codec,
            Reconciler<V> reconciler,
            Function<ReadResult<V>, Object> view,
            BiFunction<Watcher<V>, String, Consumer<ReadResult<V>>> orderChecker) {}

    GroupWatchChecker(VirtualCluster cluster, InvariantChecker checker, Group<V> group, Watcher<V> watcher) {
        this.cluster = cluster;
        this.checker = checker;
        this.group = group;
        this.watcher = watcher;
    }

    /** Opens the watch unless it is open. Throws what the product throws. */
    void open() {
        if (watcher.hasStarted()) {
            return;
        }
        // An attempt that failed may have reported keys. The next one is a new watch, which knows nothing of them.
        shown.clear();
        group.names.forEach(name -> orderCheckers.put(name, group.orderChecker.apply(watcher, name)));
        long beganNanos = cluster.scheduler().nowNanos();
        Map<String, List<Version>> existing = new TreeMap<>();
        group.names.forEach(name -> existing.put(name, onAllPrimaries(name)));
        watcher.startGroup(group.store, group.codec, group.reconciler, GroupWatches.PREFIX, this::called);
        existing.forEach((name, before) -> {
            if (!shown.containsKey(name)
                    && isAnyLive(name, before)
                    && !checker.history.exemptions.applies(
                            Exemption.READ_AFTER_DATA_LOSS,
                            checker.disks.lossesSince(beganNanos).findAny().isPresent())) {
                violated(name, "has opened without " + before + ", which all primaries store");
            }
        });
    }

    private List<Version> onAllPrimaries(String name) {
        List<VersionSet> records = checker.disks.primaries(name).stream()
                .map(id -> checker.disks.record(id, name))
                .toList();
        return records.get(0).versions().stream()
                .filter(version ->
                        records.stream().allMatch(set -> set.context().contains(version.dot())))
                .toList();
    }

    private boolean isAnyLive(String name, List<Version> versions) {
        checker.expiry.observe(name);
        VersionSet all = checker.disks.copies(name).stream().reduce(VersionSet.EMPTY, VersionSet::merge);
        return !hasLostToDelete(all)
                && isAnyLive(
                        versions,
                        DotLedger.visible(group.store, all),
                        current -> checker.expiry.hadExpired(current, Long.MAX_VALUE));
    }

    /** Readers see the retry of a write that was executed twice, and it may expire before the first attempt. */
    static boolean isAnyLive(List<Version> versions, VersionSet stored, Predicate<Version> hasExpired) {
        Predicate<Version> isLive = version -> !version.isTombstone() && !hasExpired.test(version);
        return stored.versions().stream()
                .filter(current -> versions.stream().map(Version::dot).anyMatch(current.dot()::equals))
                .filter(isLive)
                .anyMatch(current -> stored.distinctWrites().stream()
                        .filter(seen -> seen.writeId().equals(current.writeId()))
                        .allMatch(isLive));
    }

    /** The edits of a record stay on disk beside the tombstone that hides them. */
    private boolean hasLostToDelete(VersionSet stored) {
        return group.store.equals(Application.RECORDS)
                && stored.versions().stream()
                        .anyMatch(version -> version.tombstoneMetadata() != null && !version.isExpiryTombstone());
    }

    private void called(String key, ReadResult<V> read) {
        String name = group.store + "/" + key;
        Consumer<ReadResult<V>> orderChecker = orderCheckers.get(name);
        if (orderChecker == null) {
            violated(name, "got a key that it does not watch");
            return;
        }
        orderChecker.accept(read);
        if (!read.siblings().isEmpty()) {
            shown.put(name, group.view.apply(read));
            checker.occurred(Feature.GROUP_WATCHES);
        } else if (shown.remove(name) == null) {
            violated(name, "got the removal of a key that it does not have");
        }
    }

    /** Waits until the watcher has what reads of all primaries show. Nobody may write meanwhile. */
    void awaitLastState() {
        Store<V> store = WatchChecker.open(cluster).get(0).store(group.store, group.codec, group.reconciler);
        Map<String, Object> expected = new TreeMap<>();
        for (String name : group.names) {
            ReadResult<V> read = store.get(
                    Disks.keyOf(name), Option.r(checker.profile().shape().n()));
            if (!read.siblings().isEmpty()) {
                expected.put(name, group.view.apply(read));
            }
        }
        Duration limit = checker.watchLimit().plus(watcher.extraRescanDelay());
        if (!ConvergencePhase.poll(cluster, () -> shown.equals(expected) && watcher.isHealthy(), limit)) {
            String name = group.names.stream()
                    .filter(each -> !Objects.equals(shown.get(each), expected.get(each)))
                    .findFirst()
                    .orElse(group.names.get(0));
            violated(name, "ends with " + shown.get(name) + ", but a read shows " + expected.get(name));
        }
    }

    /** Checks that a new key arrives in time, if this watcher is entitled to a wake-up for it. */
    void awaitWakeUp(String name, Duration limit) {
        if (group.names.contains(name)
                && !watcher.losesWakeUps()
                && !cluster.runUntil(() -> shown.containsKey(name), limit)) {
            violated(name, "was not woken within " + limit + " in a healthy cluster");
        }
    }

    void close() {
        if (watcher.hasStarted()) {
            watcher.close();
        }
    }

    private void violated(String name, String what) {
        checker.violated("WATCH " + name + ": at " + cluster.now().toMillis() + " ms, " + watcher + " " + what);
    }
}

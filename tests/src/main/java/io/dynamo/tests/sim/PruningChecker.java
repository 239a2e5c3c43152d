package io.dynamo.tests.sim;

import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.Actor;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.Version;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.WriteBatch;
import io.dynamo.testkit.internal.SimulatedSettings;
import io.dynamo.testkit.internal.VirtualCluster;
import io.dynamo.testkit.internal.VirtualDisk;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Checks the pruning of version vectors, by looking at every batch that a node writes. An entry may be pruned if every
 * primary has synced all writes that it covers, and none of their versions exists any more, in a record or a hint. No
 * such version may come back (I5). A write whose entry is pruned must be too old to be retried (I3). Other checkers
 * ask here whether a missing entry was pruned.
 */
final class PruningChecker {

    private final VirtualCluster cluster;
    private final Disks disks;
    private final DotLedger ledger;
    private final Duration skewMax;
    private final Consumer<String> violated;
    private final Map<String, List<Pruning>> prunings = new TreeMap<>();
    // Records, by node and key, whose removal may still be on its way to a slow disk.
    private final Map<String, VersionSet> removed = new TreeMap<>();

    /** The entries that a node pruned from a key. */
    private record Pruning(String node, long atNanos, CausalContext entries) {}

    PruningChecker(VirtualCluster cluster, Disks disks, DotLedger ledger, Duration skewMax, Consumer<String> violated) {
        this.cluster = cluster;
        this.disks = disks;
        this.ledger = ledger;
        this.skewMax = skewMax;
        this.violated = violated;
    }

    /** Checks a batch that a node writes to its disk. */
    void stored(String node, WriteBatch batch) {
        Map<byte[], VersionSet> latest = new TreeMap<>(Arrays::compareUnsigned);
        for (WriteBatch.Change change : batch.changes()) {
            if (change.space() == KeySpace.RECORDS) {
                VersionSet shown = set(cluster.machine(node).disk.visibleValue(KeySpace.RECORDS, change.key()));
                VersionSet before = latest.getOrDefault(change.key(), shown);
                VersionSet after = set(change.value());
                CausalContext pruned =
                        before.context().only(actor -> after.context().highestCounter(actor) == 0);
                String place = node + '/' + StoredKey.parse(change.key());
                boolean isNew = Objects.equals(before, removed.get(place));
                if (!Objects.equals(shown, removed.get(place)) || after.equals(shown)) {
                    removed.remove(place);
                }
                latest.put(change.key(), after);
                if (after.isEmpty()) {
                    removed.put(place, shown);
                } else if (!isNew && !pruned.isEmpty()) {
                    check(node, StoredKey.parse(change.key()), pruned);
                }
                checkNotRestored(node, StoredKey.parse(change.key()), before, after);
            } else if (change.space() == KeySpace.HINTS && change.value() != null) {
                byte[] before = cluster.machine(node).disk.visibleValue(KeySpace.HINTS, change.key());
                checkNotRestored(
                        node,
                        StoredKey.parse(change.key()),
                        before == null
                                ? VersionSet.EMPTY
                                : HintChecker.parse(before).set(),
                        HintChecker.parse(change.value()).set());
            }
        }
    }

    private static VersionSet set(byte @Nullable [] record) {
        return record == null ? VersionSet.EMPTY : DotLedger.setIn(record);
    }

    private void check(String node, StoredKey key, CausalContext pruned) {
        String name = key.toString();
        String what = "I5 " + name + ": " + node + " prunes " + pruned;
        for (String primary : disks.primaries(name)) {
            VirtualDisk disk = cluster.machine(primary).disk;
            VersionSet synced = set(disk.syncedValue(KeySpace.RECORDS, key.bytes()));
            boolean knows = synced.context().join(of(primary, name)).covers(pruned);
            if (!knows && cluster.machine(primary).wipes == 0) {
                violated.accept(what + " while the disk of " + primary + " does not cover all of it");
            }
            if (!cluster.isRecoveringFromDiskLoss(primary)
                    && (exists(synced, pruned)
                            || exists(set(disk.visibleValue(KeySpace.RECORDS, key.bytes())), pruned))) {
                violated.accept(what + " while a covered version still exists on " + primary);
            }
        }
        for (String id : cluster.ids()) {
            VirtualDisk disk = cluster.machine(id).disk;
            if (!cluster.isRecoveringFromDiskLoss(id)
                    && (isInHint(disk.visibleValue(KeySpace.HINTS, key.bytes()), pruned)
                            || isInHint(disk.syncedValue(KeySpace.HINTS, key.bytes()), pruned))) {
                violated.accept(what + " while " + id + " has a hint with a covered version");
            }
        }
        checkNotRetryable(node, name, pruned);
        prunings.computeIfAbsent(name, first -> new ArrayList<>())
                .add(new Pruning(node, cluster.scheduler().nowNanos(), pruned));
    }

    private void checkNotRetryable(String node, String key, CausalContext pruned) {
        // The clock may have been set back since the node voted.
        long wallMillis = Math.max(
                cluster.clock().millis(),
                cluster.machine(node).clock.wallMillis(cluster.scheduler().nowNanos()));
        for (Actor actor : pruned.actors()) {
            for (Version version : ledger.createdBy(actor)) {
                long ageMillis = wallMillis - version.writeId().epochMillis();
                // Nodes refuse a write id that is too far ahead, as after a clock was corrected.
                if (pruned.contains(version.dot())
                        && -ageMillis <= skewMax.toMillis()
                        && ageMillis < SimulatedSettings.PRUNING_ID_TTL.toMillis()) {
                    violated.accept("I3 " + key + ": " + node + " prunes " + version.dot() + ", and write "
                            + version.writeId() + ", which created it, may still be retried");
                }
            }
        }
    }

    private void checkNotRestored(String node, StoredKey key, VersionSet before, VersionSet after) {
        // Versions that an old copy of a disk contains may stay there, but must not spread.
        List<Version> shown = cluster.machine(node).wipes == 0 ? List.of() : before.versions();
        List<Version> versions = new ArrayList<>(after.versions());
        versions.removeAll(shown);
        versions.removeIf(disks::isOnAcceptedSnapshot);
        for (Pruning one : prunings.getOrDefault(key.toString(), List.of())) {
            if (exists(versions, one.entries())) {
                violated.accept("I5 " + key + ": " + node + " stores " + after + ", which contains a version that "
                        + one.node() + " has pruned");
            }
        }
    }

    private static boolean exists(VersionSet set, CausalContext pruned) {
        return exists(set.versions(), pruned);
    }

    private static boolean exists(List<Version> versions, CausalContext pruned) {
        return versions.stream().anyMatch(version -> pruned.contains(version.dot()));
    }

    private static boolean isInHint(byte @Nullable [] hint, CausalContext pruned) {
        return hint != null && exists(HintChecker.parse(hint).set(), pruned);
    }

    /** Returns the entries that a node has pruned from a key. */
    CausalContext of(String node, String key) {
        // A new primary, or one that has lost its disk, copies records that were pruned before.
        boolean hasCopied = cluster.members().areChangesEnabled() || cluster.machine(node).wipes > 0;
        return of(key, one -> hasCopied || one.node().equals(node));
    }

    /** Returns the entries that any node has pruned from a key. Fallbacks with hints do not learn of pruning. */
    CausalContext ofAny(String key) {
        return of(key, one -> true);
    }

    private CausalContext of(String key, Predicate<Pruning> which) {
        CausalContext all = CausalContext.EMPTY;
        for (Pruning one : prunings.getOrDefault(key, List.of())) {
            all = which.test(one) ? all.join(one.entries()) : all;
        }
        return all;
    }

    /** Passes the time and entries of each pruning of a key. */
    void forEach(String key, BiConsumer<Long, CausalContext> action) {
        prunings.getOrDefault(key, List.of()).forEach(one -> action.accept(one.atNanos(), one.entries()));
    }

    /** Returns the number of pruned records, on all disks together. */
    int count() {
        return prunings.values().stream().mapToInt(List::size).sum();
    }
}

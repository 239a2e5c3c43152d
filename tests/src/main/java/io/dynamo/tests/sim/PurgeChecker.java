package io.dynamo.tests.sim;

import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.Version;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.WriteBatch;
import io.dynamo.testkit.internal.SimulatedMachine;
import io.dynamo.testkit.internal.VirtualCluster;
import io.dynamo.testkit.internal.VirtualDisk;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Checks the purging of deleted and expired records, by looking at every batch that a node writes (I5). A record may be
 * purged if every primary has synced it, and no hint contains an older version. No purged version may come back. Other
 * checkers ask here whether a missing record was purged.
 */
final class PurgeChecker {

    private final VirtualCluster cluster;
    private final Disks disks;
    private final PruningChecker pruning;
    private final Consumer<String> violated;
    private final Map<String, List<Purge>> purges = new TreeMap<>();

    /** A record that a node purged. */
    private record Purge(String node, long atNanos, CausalContext context) {}

    PurgeChecker(VirtualCluster cluster, Disks disks, PruningChecker pruning, Consumer<String> violated) {
        this.cluster = cluster;
        this.disks = disks;
        this.pruning = pruning;
        this.violated = violated;
    }

    /** Checks a batch that a node writes to its disk. */
    void stored(String node, WriteBatch batch) {
        for (WriteBatch.Change change : batch.changes()) {
            byte[] value = change.value();
            if (change.space() == KeySpace.RECORDS && value == null) {
                byte[] before = cluster.machine(node).disk.visibleValue(KeySpace.RECORDS, change.key());
                if (before != null) {
                    checkPurge(node, StoredKey.parse(change.key()), DotLedger.setIn(before));
                }
            } else if ((change.space() == KeySpace.RECORDS || change.space() == KeySpace.HINTS) && value != null) {
                checkNotRestored(
                        node, change.space(), StoredKey.parse(change.key()), Disks.decode(change.space(), value));
            }
        }
    }

    private void checkPurge(String node, StoredKey key, VersionSet set) {
        if (cluster.members().areChangesEnabled()
                && !(disks.primaries(key.toString()).contains(node)
                        && cluster.members().isPrimary(node, key, node))) {
            // A former primary deletes its copy. On a snapshot it may finish doing so, although it is a primary again.
            return;
        }
        for (String primary : disks.primaries(key.toString())) {
            SimulatedMachine machine = cluster.machine(primary);
            // The record must have expired by the clock of each primary.
            if (machine.clock.jumps() == 0
                    && DotLedger.visible(key.store(), set)
                            .asOf(machine.clock.wallMillis(cluster.scheduler().nowNanos()))
                            .hasValue()) {
                violated.accept(
                        "I5 " + key + ": " + node + " purges " + set + ", which still has a value on " + primary);
            }
            if (machine.wipes == 0 && !knows(primary, key, set.context())) {
                violated.accept(
                        "I5 " + key + ": purged by " + node + " while the disk of " + primary + " does not have it");
            }
        }
        for (String id : cluster.ids()) {
            VirtualDisk disk = cluster.machine(id).disk;
            // A snapshot may have replaced the disk since its node agreed. Its hints must still not spread.
            if (!cluster.isRecoveringFromDiskLoss(id)
                    && (hasOlderHint(disk.visibleValue(KeySpace.HINTS, key.bytes()), set)
                            || hasOlderHint(disk.syncedValue(KeySpace.HINTS, key.bytes()), set))) {
                violated.accept(
                        "I5 " + key + ": purged by " + node + " while " + id + " has a hint with an older version");
            }
        }
        purges.computeIfAbsent(key.toString(), first -> new ArrayList<>())
                .add(new Purge(node, cluster.scheduler().nowNanos(), set.context()));
    }

    private boolean knows(String primary, StoredKey key, CausalContext context) {
        byte[] record = cluster.machine(primary).disk.syncedValue(KeySpace.RECORDS, key.bytes());
        return (record != null
                        && DotLedger.setIn(record)
                                .context()
                                .join(pruning.of(primary, key.toString()))
                                .covers(context))
                || hasPurged(primary, key.toString(), context);
    }

    private static boolean hasOlderHint(byte @Nullable [] hint, VersionSet purged) {
        return hint != null
                && HintChecker.parse(hint).set().versions().stream()
                        .anyMatch(version -> purged.context().contains(version.dot()));
    }

    private void checkNotRestored(String node, KeySpace space, StoredKey key, VersionSet set) {
        SimulatedMachine machine = cluster.machine(node);
        // Versions that an old copy of a disk contains may stay there, but must not spread.
        byte[] shown = machine.wipes == 0 ? null : machine.disk.visibleValue(space, key.bytes());
        VersionSet before = Disks.decode(space, shown);
        for (Purge purge : purges.getOrDefault(key.toString(), List.of())) {
            for (Version version : exposedValues(key, set, purge)) {
                if (!exposedValues(key, before, purge).contains(version) && !disks.isOnAcceptedSnapshot(version)) {
                    violated.accept("I5 " + key + ": " + version + " was purged by " + purge.node() + ", and " + node
                            + " stores it again" + (space == KeySpace.HINTS ? " as a hint" : ""));
                }
            }
        }
    }

    /**
     * Returns the purged values in a record, unless a purged tombstone still hides them. A primary that missed the
     * purge keeps the tombstone and the values that lost to it, and may send them again, also beside newer writes.
     */
    private static List<Version> exposedValues(StoredKey key, VersionSet set, Purge purge) {
        List<Version> purged = set.versions().stream()
                .filter(version -> purge.context().contains(version.dot()))
                .toList();
        List<Version> values =
                purged.stream().filter(version -> !version.isTombstone()).toList();
        VersionSet alone = DotLedger.visible(key.store(), VersionSet.of(purge.context(), purged));
        // A retry that was not purged can change the winner.
        boolean isRead = DotLedger.visible(key.store(), set).versions().stream()
                .anyMatch(read ->
                        values.stream().anyMatch(value -> value.writeId().equals(read.writeId())));
        return alone.hasValue() || isRead ? values : List.of();
    }

    /**
     * Returns whether a node has purged a record whose context covers this one. Where members change, a later primary may
     * never have received a record that the earlier ones have purged.
     */
    private boolean hasPurged(String node, String key, CausalContext context) {
        boolean mayBeLater = cluster.members().areChangesEnabled();
        return purges.getOrDefault(key, List.of()).stream()
                .anyMatch(purge -> (mayBeLater || purge.node().equals(node))
                        && purge.context().covers(context));
    }

    /** Returns what any node has purged from a key. */
    CausalContext ofAny(String key) {
        return purges.getOrDefault(key, List.of()).stream()
                .map(Purge::context)
                .reduce(CausalContext.EMPTY, CausalContext::join);
    }

    /** Passes the time and causal context of each purge of a key. */
    void forEach(String key, BiConsumer<Long, CausalContext> action) {
        purges.getOrDefault(key, List.of()).forEach(purge -> action.accept(purge.atNanos(), purge.context()));
    }

    /** Returns the number of purged records, on all disks together. */
    int count() {
        return purges.values().stream().mapToInt(List::size).sum();
    }
}

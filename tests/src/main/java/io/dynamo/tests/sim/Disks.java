package io.dynamo.tests.sim;

import io.dynamo.core.ring.ClusterState.Phase;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.Dot;
import io.dynamo.core.versioning.Version;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.WriteBatch;
import io.dynamo.testkit.internal.SimulatedSettings;
import io.dynamo.testkit.internal.SimulationProfile;
import io.dynamo.testkit.internal.VirtualCluster;
import io.dynamo.testkit.internal.VirtualDisk;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the copies of a key from all disks, and remembers which of them were left after each loss of data. */
final class Disks {

    private final VirtualCluster cluster;
    private final SimulationProfile.Shape shape;
    private final boolean isSynced;
    private final Map<String, StoredKey> keys = new TreeMap<>();
    private final List<Loss> losses = new ArrayList<>();
    private final Set<Dot> onAcceptedSnapshots = new TreeSet<>();
    // The node and key of each hint whose last write was its delete. A slow disk still shows it.
    private final Set<String> deletedHints = new TreeSet<>();
    // When each hint was deleted, by node and key.
    private final Map<String, NavigableSet<Long>> hintDeletions = new TreeMap<>();
    // What was synced on the disks that have been replaced, by key and node.
    private final Map<String, Map<String, CausalContext>> replaced = new TreeMap<>();

    /** A copy that a fault has left. On a next primary, or in a buffered store on a former one, it counts only if that node ends up a primary. */
    private record Copy(VersionSet set, BooleanSupplier counts) {}

    /** The copies of each key, just after a fault has destroyed data. */
    record Loss(long nanos, Map<String, List<Copy>> copies, boolean isAcceptedSnapshot) {
        VersionSet left(String key) {
            return copies.getOrDefault(key, List.of()).stream()
                    .filter(copy -> copy.counts.getAsBoolean())
                    .map(Copy::set)
                    .reduce(VersionSet.EMPTY, VersionSet::merge);
        }
    }

    Disks(VirtualCluster cluster, SimulationProfile profile) {
        this.cluster = cluster;
        this.shape = profile.shape();
        this.isSynced = shape.synced() || profile.bounds().promise().oneOfN();
    }

    static String storeOf(String name) {
        return name.substring(0, name.indexOf('/'));
    }

    static String keyOf(String name) {
        return name.substring(name.indexOf('/') + 1);
    }

    /** Parses {@code store/key}. */
    StoredKey key(String name) {
        return keys.computeIfAbsent(
                name,
                same -> StoredKey.of(
                        storeOf(name),
                        keyOf(name).getBytes(StandardCharsets.UTF_8),
                        SimulatedSettings.partitions(shape)));
    }

    List<String> primaries(String name) {
        return cluster.members().primaries(storeOf(name), keyOf(name), shape.n());
    }

    VersionSet record(String id, String name) {
        return decode(
                KeySpace.RECORDS,
                cluster.machine(id)
                        .disk
                        .visibleValue(KeySpace.RECORDS, key(name).bytes()));
    }

    /** Returns the records and hints of a key, on all members. */
    List<VersionSet> copies(String name) {
        List<VersionSet> copies = new ArrayList<>();
        for (String id : cluster.ids()) {
            copies.add(record(id, name));
            copies.add(decode(
                    KeySpace.HINTS,
                    cluster.machine(id)
                            .disk
                            .visibleValue(KeySpace.HINTS, key(name).bytes())));
        }
        copies.removeIf(VersionSet::isEmpty);
        return copies;
    }

    static VersionSet decode(KeySpace space, byte @Nullable [] bytes) {
        if (bytes == null) {
            return VersionSet.EMPTY;
        }
        return space == KeySpace.RECORDS
                ? DotLedger.setIn(bytes)
                : HintChecker.parse(bytes).set();
    }

    /** Observes a batch that a node has passed to its disk. */
    void stored(String id, WriteBatch batch) {
        for (WriteBatch.Change change : batch.changes()) {
            if (change.space() == KeySpace.HINTS && change.end() == null) {
                String hint = id + "/" + StoredKey.parse(change.key());
                if (change.value() == null) {
                    deletedHints.add(hint);
                    deletionsOf(hint).add(cluster.scheduler().nowNanos());
                } else {
                    deletedHints.remove(hint);
                }
            }
        }
    }

    private NavigableSet<Long> deletionsOf(String hint) {
        return hintDeletions.computeIfAbsent(hint, first -> new TreeSet<>());
    }

    /**
     * A hint is no surviving copy if all its primaries had synced it on the disks that were replaced, and it is deleted
     * while their acknowledgements can still arrive. The latter is known only later.
     */
    private BooleanSupplier isStillOwed(String id, StoredKey key, HintChecker.Hint hint) {
        long nowNanos = cluster.scheduler().nowNanos();
        long arrivalNanos = Math.max(nowNanos, cluster.network().latestArrivalNanos());
        Set<Long> deletions = deletionsOf(id + "/" + key).subSet(nowNanos, true, arrivalNanos, true);
        boolean wasSynced = hadSynced(key.toString(), hint.set().context()).containsAll(hint.targets());
        return () -> !wasSynced || deletions.isEmpty();
    }

    /** Remembers what a disk has synced, before a fault replaces it. */
    void replacing(String id) {
        VirtualDisk disk = cluster.machine(id).disk;
        for (KeySpace space : List.of(KeySpace.RECORDS, KeySpace.HINTS)) {
            for (Map.Entry<byte[], byte[]> entry : disk.scan(space, new byte[0], null)) {
                VersionSet synced = decode(space, disk.syncedValue(space, entry.getKey()));
                replaced.computeIfAbsent(StoredKey.parse(entry.getKey()).toString(), first -> new TreeMap<>())
                        .merge(id, synced.context(), CausalContext::join);
            }
        }
    }

    /** Returns the nodes that had synced a write on a disk that has since been replaced. */
    Set<String> hadSynced(String name, CausalContext written) {
        Map<String, CausalContext> byNode = new TreeMap<>(replaced.getOrDefault(name, new TreeMap<>()));
        byNode.values().removeIf(synced -> !synced.covers(written));
        return byNode.keySet();
    }

    /** Records what a fault has left. {@code acceptedSnapshots} names the nodes whose old data will be merged. */
    void lostData(List<String> acceptedSnapshots) {
        Map<String, List<Copy>> left = new TreeMap<>();
        for (String id : cluster.ids()) {
            for (KeySpace space : List.of(KeySpace.RECORDS, KeySpace.HINTS)) {
                for (Map.Entry<byte[], byte[]> entry : cluster.machine(id).disk.scan(space, new byte[0], null)) {
                    StoredKey key = StoredKey.parse(entry.getKey());
                    if (space == KeySpace.HINTS
                            && deletedHints.contains(id + "/" + key)
                            && !acceptedSnapshots.contains(id)) {
                        continue;
                    }
                    VersionSet set = decode(space, entry.getValue());
                    boolean isPrimary = cluster.members().isPrimary(id, key);
                    boolean isCopying = cluster.members().latest().phase() == Phase.COPYING;
                    // An abort deletes the copy of a next primary, even if it came from a snapshot.
                    boolean isHandedOff =
                            space == KeySpace.HINTS || (acceptedSnapshots.contains(id) && !(isPrimary && isCopying));
                    if (isHandedOff || isPrimary) {
                        boolean isKept =
                                isHandedOff || primaries(key.toString()).contains(id) || (isSynced && !isCopying);
                        BooleanSupplier counts = space == KeySpace.HINTS
                                ? isStillOwed(id, key, HintChecker.parse(entry.getValue()))
                                : () -> isKept || cluster.members().isPrimary(id, key);
                        left.computeIfAbsent(key.toString(), first -> new ArrayList<>())
                                .add(new Copy(set, counts));
                    }
                    if (acceptedSnapshots.contains(id)) {
                        set.versions().forEach(version -> onAcceptedSnapshots.add(version.dot()));
                    }
                }
            }
        }
        losses.add(new Loss(cluster.scheduler().nowNanos(), left, !acceptedSnapshots.isEmpty()));
    }

    Stream<Loss> lossesSince(long nanos) {
        return losses.stream().filter(loss -> loss.nanos() >= nanos);
    }

    boolean isOnAcceptedSnapshot(Version version) {
        return onAcceptedSnapshots.contains(version.dot());
    }
}

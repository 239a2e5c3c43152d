package io.dynamo.tests.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.WriteId;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.Actor;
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
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the checker for pruned version vectors on hand-made disks. */
class PruningCheckerTest {

    private static final SimulationProfile.Shape SHAPE = new SimulationProfile.Shape(4, 3, 2, 2, 2, true, 0);
    private static final SimulationProfile CALM = SimulationProfile.calm().with(SHAPE);
    private static final StoredKey KEY =
            StoredKey.of(Plan.SIBLINGS, "k".getBytes(StandardCharsets.UTF_8), SimulatedSettings.partitions(SHAPE));
    private static final Actor OLD = new Actor(1, 2, 3);
    private static final Actor NEW = new Actor(4, 5, 6);
    private static final CausalContext BOTH = CausalContext.of(List.of(new Dot(OLD, 1), new Dot(NEW, 1)), List.of());

    private final VirtualCluster cluster = new VirtualCluster(1, CALM);
    private final List<String> primaries = FirstPrimaries.of(SHAPE, Plan.SIBLINGS, "k");
    private final String fallback = cluster.ids().stream()
            .filter(id -> !primaries.contains(id))
            .findFirst()
            .orElseThrow();
    private final InvariantChecker checker = new InvariantChecker(cluster, CALM);

    private static VersionSet set(CausalContext context, Actor live, long idMillis) {
        Version version = new Version(
                new Dot(live, 1),
                1,
                0,
                new WriteId(idMillis, 7),
                TestValues.of("k", 7).getBytes(StandardCharsets.UTF_8));
        return VersionSet.of(context, List.of(version));
    }

    private static VersionSet set(CausalContext context, Actor live) {
        return set(context, live, 1);
    }

    private void write(String id, VersionSet set) {
        write(id, batch(set));
    }

    private static WriteBatch batch(VersionSet set) {
        ByteBuffer record = ByteBuffer.allocate(6 + set.encoded().length).put(6, set.encoded());
        return new WriteBatch().put(KeySpace.RECORDS, KEY.bytes(), record.array());
    }

    private void write(String id, WriteBatch batch) {
        VirtualDisk disk = cluster.machine(id).disk;
        disk.enqueue(batch, 0);
        assertThat(disk.write(batch, true)).isNull();
    }

    private void keep(VersionSet set) {
        ByteBuffer hint = ByteBuffer.allocate(15 + 2 + set.encoded().length);
        hint.put((byte) 1).putInt(0).putLong(5).put((byte) 1);
        hint.put((byte) 1).put(primaries.get(0).getBytes(StandardCharsets.UTF_8));
        hint.put((byte) 0).put(set.encoded());
        write(fallback, new WriteBatch().put(KeySpace.HINTS, KEY.bytes(), hint.array()));
    }

    private void forget(String id) {
        write(id, set(CausalContext.EMPTY, NEW));
    }

    private List<String> found() {
        return checker.judge().stream()
                .filter(one -> one.startsWith("I3") || one.startsWith("I5"))
                .toList();
    }

    @Test
    void entriesKnownToEveryPrimary_mayBePruned() {
        primaries.forEach(id -> write(id, set(BOTH, NEW)));
        primaries.forEach(this::forget);
        assertThat(found()).isEmpty();
        assertThat(checker.pruned()).isEqualTo(3);
    }

    @Test
    void recordRewrittenDuringItsPurge_countsAsNew() {
        primaries.forEach(id -> write(id, set(BOTH, OLD)));
        cluster.machine(primaries.get(0)).disk.enqueue(new WriteBatch().delete(KeySpace.RECORDS, KEY.bytes()), 0);
        cluster.machine(primaries.get(0)).disk.enqueue(batch(set(CausalContext.EMPTY, NEW)), 0);
        forget(primaries.get(0));
        assertThat(found()).noneMatch(one -> one.contains(" prunes "));
        assertThat(checker.pruned()).isZero();
    }

    @Test
    void pruningEntriesUnknownToAPrimary_isFound() {
        write(primaries.get(0), set(BOTH, NEW));
        write(primaries.get(1), set(BOTH, NEW));
        forget(primaries.get(0));
        assertThat(found()).singleElement().asString().contains("the disk of " + primaries.get(2) + " does not cover");
    }

    @Test
    void pruningEntriesOfALiveVersion_isFound() {
        write(primaries.get(0), set(BOTH, NEW));
        write(primaries.get(1), set(BOTH, NEW));
        write(primaries.get(2), set(BOTH, OLD));
        forget(primaries.get(0));
        assertThat(found()).singleElement().asString().contains("still exists on " + primaries.get(2));
    }

    @Test
    void pruningEntriesOfAHintedVersion_isFound() {
        primaries.forEach(id -> write(id, set(BOTH, NEW)));
        keep(set(CausalContext.EMPTY, OLD));
        forget(primaries.get(0));
        assertThat(found()).singleElement().asString().contains(fallback + " has a hint with");
    }

    @Test
    void resurrectedVersionOfAPrunedEntry_isFound() {
        primaries.forEach(id -> write(id, set(BOTH, NEW)));
        primaries.forEach(this::forget);
        write(primaries.get(1), set(BOTH, OLD));
        assertThat(found()).isNotEmpty().allMatch(one -> one.contains(primaries.get(1) + " stores"));
    }

    @Test
    void pruningEntriesOfARetryableWrite_isFound() {
        long now = cluster.machine(primaries.get(0))
                .clock
                .wallMillis(cluster.scheduler().nowNanos());
        write(primaries.get(0), set(BOTH, OLD, now));
        primaries.forEach(id -> write(id, set(BOTH, NEW)));
        forget(primaries.get(0));
        assertThat(found()).singleElement().asString().startsWith("I3").contains("may still be retried");
    }
}

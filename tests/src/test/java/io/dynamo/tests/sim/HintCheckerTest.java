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
import io.dynamo.testkit.internal.SeededRandom;
import io.dynamo.testkit.internal.SimulatedSettings;
import io.dynamo.testkit.internal.SimulationProfile;
import io.dynamo.testkit.internal.VirtualCluster;
import io.dynamo.testkit.internal.VirtualDisk;
import io.dynamo.testsupport.Tier;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the checker for hints, and the delivery of hints from an earlier incarnation while requests fail at random. */
class HintCheckerTest {

    private static final int SEEDS = Tier.size(10, 40);
    private static final int HINTS = 30;
    private static final SimulationProfile.Shape SHAPE = new SimulationProfile.Shape(5, 3, 2, 2, 2, true, 0);
    private static final SimulationProfile CALM = SimulationProfile.calm().with(SHAPE);
    private static final SimulationProfile ROUGH = CALM.with(new SimulationProfile.Network(
            0.1, 0.1, Duration.ofNanos(200_000), Duration.ofMillis(20), 0.02, false, 0.1, 0.05));

    private static VersionSet set(int number) {
        Dot dot = new Dot(new Actor(1, 2, number), 1);
        Version version = new Version(
                dot,
                1,
                0,
                new WriteId(1_600_000_000_000L, number),
                TestValues.of("k", number).getBytes());
        return VersionSet.of(CausalContext.EMPTY.with(dot), List.of(version));
    }

    private static byte[] hint(VersionSet set, List<String> targets) {
        int bytes = targets.stream().mapToInt(target -> 1 + target.length()).sum();
        ByteBuffer out = ByteBuffer.allocate(15 + bytes + set.encoded().length);
        out.put((byte) 1).putInt(0).putLong(5).put((byte) targets.size());
        targets.forEach(target -> out.put((byte) target.length()).put(target.getBytes(StandardCharsets.UTF_8)));
        out.put((byte) 0).put(set.encoded());
        CRC32C crc = new CRC32C();
        crc.update(out.array(), 5, out.capacity() - 5);
        return out.putInt(1, (int) crc.getValue()).array();
    }

    private static StoredKey key(String name) {
        return StoredKey.of(Plan.SIBLINGS, name.getBytes(StandardCharsets.UTF_8), SimulatedSettings.partitions(SHAPE));
    }

    private static void write(VirtualCluster cluster, String id, WriteBatch batch) {
        VirtualDisk disk = cluster.machine(id).disk;
        disk.enqueue(batch, 0);
        assertThat(disk.write(batch, true)).isNull();
    }

    @Test
    void checker_readsTheBytesOnDisk() throws IOException {
        String hex = Files.readString(Path.of("../dynamo-core/src/test/resources/golden/hint.hex"))
                .strip();

        HintChecker.Hint hint = HintChecker.parse(HexFormat.of().parseHex(hex));

        assertThat(hint.targets()).containsExactly("b", "node-c");
        assertThat(hint.set().versions()).hasSize(1);
    }

    @Test
    void hintDeletedBeforeDelivery_isFound() {
        VirtualCluster cluster = new VirtualCluster(1, CALM);
        byte[] key = key("k").bytes();
        write(cluster, "d", new WriteBatch().put(KeySpace.HINTS, key, hint(set(1), List.of("a", "b"))));
        InvariantChecker checker =
                new InvariantChecker(cluster, SimulationProfile.calm().with(SHAPE));

        write(cluster, "d", new WriteBatch().put(KeySpace.HINTS, key, hint(set(1), List.of("b"))));
        assertThat(checker.judge()).anyMatch(found -> found.startsWith("HINT things/k: d deletes the hint for a"));

        InvariantChecker other =
                new InvariantChecker(cluster, SimulationProfile.calm().with(SHAPE));
        ByteBuffer record = ByteBuffer.allocate(6 + set(1).encoded().length).put(6, set(1).encoded());
        write(cluster, "b", new WriteBatch().put(KeySpace.RECORDS, key, record.array()));
        write(cluster, "d", new WriteBatch().delete(KeySpace.HINTS, key));
        assertThat(other.judge()).noneMatch(found -> found.startsWith("HINT"));
    }

    @Test
    @Tag("deep")
    @Tag("nightly")
    void hints_underNetworkDiskAndNodeFaults_reachTheirTargets() {
        for (int seed = 1; seed <= SEEDS; seed++) {
            VirtualCluster cluster = new VirtualCluster(seed, ROUGH);
            InvariantChecker checker =
                    new InvariantChecker(cluster, SimulationProfile.calm().with(SHAPE));
            cluster.crash("d");
            List<String> names = leave(cluster);
            SeededRandom random = cluster.scheduler().random("test");
            for (String id : cluster.ids()) {
                cluster.machine(id)
                        .disk
                        .setProfile(new SimulationProfile.Disk(
                                Duration.ofNanos(50_000), Duration.ofMillis(5), 0.05, 0.05, 0.02, 0));
            }
            cluster.restart("d");
            for (int i = 0; i < 12; i++) {
                String id = cluster.ids().get(random.below(5));
                cluster.crash(id);
                cluster.run(Duration.ofMillis(500 + random.below(1_000)));
                cluster.restart(id);
                cluster.run(Duration.ofMillis(random.below(1_500)));
            }
            cluster.heal();
            cluster.runUntil(
                    () -> cluster.machine("d")
                            .disk
                            .scan(KeySpace.HINTS, new byte[0], null)
                            .isEmpty(),
                    Duration.ofSeconds(30));

            assertThat(cluster.machine("d").disk.scan(KeySpace.HINTS, new byte[0], null))
                    .as("left with seed " + seed)
                    .isEmpty();
            assertThat(checker.judge()).as("seed " + seed).noneMatch(found -> found.matches("(HINT|I9|BROKEN).*"));
            for (int number = 0; number < names.size(); number++) {
                for (String primary : FirstPrimaries.of(SHAPE, Plan.SIBLINGS, names.get(number))) {
                    byte[] record = cluster.machine(primary)
                            .disk
                            .syncedValue(
                                    KeySpace.RECORDS, key(names.get(number)).bytes());
                    assertThat(DotLedger.setIn(record)).as("seed " + seed).isEqualTo(set(number));
                }
            }
        }
    }

    /** Stores hints of an earlier incarnation of d for all primaries of some keys. */
    private static List<String> leave(VirtualCluster cluster) {
        List<String> names = new ArrayList<>();
        WriteBatch batch = new WriteBatch();
        for (int i = 0; names.size() < HINTS; i++) {
            List<String> primaries = FirstPrimaries.of(SHAPE, Plan.SIBLINGS, "k" + i);
            if (!primaries.contains("d")) {
                batch.put(KeySpace.HINTS, key("k" + i).bytes(), hint(set(names.size()), primaries));
                names.add("k" + i);
            }
        }
        write(cluster, "d", batch);
        return names;
    }
}

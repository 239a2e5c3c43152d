package io.dynamo.server;

import static io.dynamo.testsupport.ChildProcess.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.DynamoConfig.Setting;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.PluginConfig;
import io.dynamo.spi.StorageEngine;
import io.dynamo.storage.rocksdb.RocksDbStorageProvider;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the paper's "always writeable" on real processes (Dynamo §2.2, §4.6). Nodes are killed with SIGKILL and
 * restarted at random, at times two at once. Every write must succeed, no acknowledged write may be lost, and restarted
 * nodes must get the missed writes. {@code -Dwriteable.kills=100} runs it longer.
 */
@Tag("nightly")
class AlwaysWriteableIT {

    private static final int KILLS = Integer.getInteger("writeable.kills", 10);
    private static final int N = 3;
    private static final int CLIENTS = 8;
    private static final int DOWN_MAX = 2;

    /** Nodes notice a kill within this time, and may refuse writes meanwhile. */
    private static final Duration NOTICED_WITHIN = Duration.ofSeconds(2);

    private final long seed = Long.getLong("writeable.seed", System.nanoTime());
    private final Random random = new Random(seed);

    @TempDir
    private Path directory;

    @Test
    void threeProcesses_oneAnswerIsEnough_anyTwoDead() {
        assertAlwaysWriteable(1, "a", "b", "c");
    }

    @Test
    void fiveProcesses_twoAcknowledgements_anyTwoDead() {
        assertAlwaysWriteable(2, "a", "b", "c", "d", "e");
    }

    private void assertAlwaysWriteable(int w, String... ids) {
        System.out.println("replay with -Dwriteable.seed=" + seed);
        try (Processes cluster = new Processes(
                        directory,
                        "quorum.n=" + N,
                        "quorum.r=1",
                        "request.timeout=1s",
                        "quorum.w=" + w,
                        "anti-entropy.interval=5s",
                        "cluster.partitions=32");
                CartLoad load = new CartLoad(cluster, "storm", Duration.ofMillis(100))) {
            cluster.bootstrap(ids);
            Stream.generate(() -> ids).limit(CLIENTS).forEach(load::through);
            killAndStart(cluster, load, List.of(ids));
            load.stop();

            // With R = 1 a primary answers from its own data.
            patiently("the same carts on every node")
                    .pollInterval(Duration.ofMillis(500))
                    .until(() ->
                            Stream.of(ids).map(load::cartsThrough).distinct().count() == 1);
            load.assertRefusedAtMost(0);
            load.assertNothingIsLost();
            int carts = load.cartsThrough("a").size();
            Stream.of(ids).forEach(cluster::stop);
            assertReplicasAreAlike(Stream.of(ids).map(cluster::data).toList(), carts);
        }
    }

    /** Kills two nodes, then kills and starts nodes at random. At the end all nodes run. */
    private void killAndStart(Processes cluster, CartLoad load, List<String> ids) {
        List<String> up = new ArrayList<>(ids);
        List<String> down = new ArrayList<>();
        for (int kills = 0; kills < KILLS; ) {
            LockSupport.parkNanos(Duration.ofMillis(500 + random.nextInt(2_500)).toNanos());
            if (down.size() < DOWN_MAX && (kills < DOWN_MAX || down.isEmpty() || random.nextBoolean())) {
                load.excuseFor(NOTICED_WITHIN);
                cluster.kill(moveAny(up, down));
                kills++;
            } else {
                cluster.start(moveAny(down, up));
            }
        }
        cluster.start(down.toArray(String[]::new));
    }

    private String moveAny(List<String> from, List<String> to) {
        String id = from.remove(random.nextInt(from.size()));
        to.add(id);
        return id;
    }

    /**
     * Each record has the same digest on N disks. An entry without a value is not a digest: it schedules a check of the
     * record.
     */
    private static void assertReplicasAreAlike(List<Path> disks, int carts) {
        HexFormat hex = HexFormat.of();
        Map<String, List<String>> digests = new TreeMap<>();
        for (Path disk : disks) {
            try (StorageEngine engine = open(disk);
                    StorageEngine.Scan scan = engine.scan(KeySpace.MERKLE, new byte[0], null)) {
                scan.forEachRemaining(
                        entry -> digests.computeIfAbsent(hex.formatHex(entry.getKey()), key -> new ArrayList<>())
                                .add(hex.formatHex(entry.getValue())));
            }
        }
        assertThat(digests.values().stream().filter(found -> !found.get(0).isEmpty()))
                .as("carts on disk")
                .hasSize(carts);
        digests.forEach((key, found) -> {
            assertThat(found).as("replicas of " + key).hasSize(N);
            assertThat(Set.copyOf(found)).as("digests of " + key).hasSize(1);
        });
    }

    private static StorageEngine open(Path disk) {
        Map<String, Setting> settings = Map.of("path", new Setting(disk.toString(), "the test"));
        return new RocksDbStorageProvider()
                .configure(new PluginConfig("storage.rocksdb", settings))
                .open();
    }
}

package io.dynamo.examples.benchmarks;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoConfig.Setting;
import io.dynamo.api.Expiry;
import io.dynamo.api.Plugins;
import io.dynamo.api.WriteId;
import io.dynamo.core.config.SettingsReader;
import io.dynamo.core.datadir.IncarnationStore;
import io.dynamo.core.handoff.HintQuota;
import io.dynamo.core.node.LaneData;
import io.dynamo.core.replica.OwnedKeys;
import io.dynamo.core.replica.RecordCache;
import io.dynamo.core.replica.RecordPolicy;
import io.dynamo.core.replica.Replica;
import io.dynamo.core.replica.ReplicaRole;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.runtime.Lane;
import io.dynamo.core.runtime.NodeServices;
import io.dynamo.core.storage.MemoryStorageProvider;
import io.dynamo.core.tombstone.PurgePolicy;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.Lifetime;
import io.dynamo.core.versioning.Truncation;
import io.dynamo.core.versioning.WriteCommand;
import io.dynamo.internal.runtime.SystemRuntime;
import io.dynamo.spi.Durability;
import io.dynamo.spi.PluginConfig;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.StorageProvider;
import io.dynamo.spi.internal.ByteStore.Attempt;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures a write of 1 KiB on one replica: read, merge, create the version, commit. A single thread waits for each
 * commit.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(1)
@SuppressWarnings("NullAway.Init") // JMH calls the set-up first
public class ReplicaWriteBenchmark {

    private static final int KEYS = 10_000;
    private static final int PARTITIONS = 256;

    /** The storage engine and its durability. */
    @Param({"memory", "rocksdb-buffered", "rocksdb-sync"})
    public String storage = "memory";

    private final StoredKey[] keys = new StoredKey[KEYS];
    private final SystemRuntime runtime = new SystemRuntime("benchmark");
    private Durability durability = Durability.BUFFERED;
    private int next;
    private StorageEngine engine;
    private Replica replica;
    private Lane lane;

    /** Opens a fresh engine. */
    @Setup
    public void open() throws IOException, InterruptedException {
        for (int i = 0; i < KEYS; i++) {
            keys[i] = StoredKey.of("bench", ("user" + i).getBytes(StandardCharsets.UTF_8), PARTITIONS);
        }
        durability = storage.endsWith("sync") ? Durability.SYNC : Durability.BUFFERED;
        Path directory = Files.createTempDirectory("replica-write");
        Map<String, Setting> settings = storage.equals("memory")
                ? Map.of()
                : Map.of("path", new Setting(directory.resolve("db").toString(), "benchmark"));
        String name = storage.equals("memory") ? "memory" : "rocksdb";
        StorageProvider provider = name.equals("memory")
                ? new MemoryStorageProvider()
                : Plugins.load(StorageProvider.class)
                        .filter(found -> found.name().equals(name))
                        .findFirst()
                        .orElseThrow();
        engine = provider.configure(new PluginConfig("storage." + name, settings))
                .open();
        NodeServices node = NodeServices.of(
                SettingsReader.read(DynamoConfig.empty()).require(List.of()),
                runtime,
                engine,
                IncarnationStore.open(runtime, engine, "a", new byte[16]).join());
        replica = new Replica(
                node,
                OwnedKeys.ALL,
                RecordCache.forLanes(engine, 64 << 20, false).get(),
                actor -> "");
        LaneData.of(
                node,
                replica,
                new HintQuota(0),
                new PurgePolicy(Long.MAX_VALUE, false, 0, store -> false),
                (_, _, _, _, _) -> {});
        lane = new Lane(runtime, replica::commitStaged, failure -> {
            throw new IllegalStateException(failure);
        });
        replica.confineTo(lane);
    }

    /** Closes the engine and the runtime. */
    @TearDown
    public void close() {
        engine.close();
        runtime.close();
    }

    @Benchmark
    public void write() throws InterruptedException {
        int number = next++;
        StoredKey key = keys[number % KEYS];
        CountDownLatch done = new CountDownLatch(1);
        WriteCommand mint = new WriteCommand(
                new WriteId(runtime.wallMillis(), number),
                CausalContext.EMPTY,
                false,
                0,
                Samples.VALUE,
                Expiry.NEVER,
                Attempt.ANONYMOUS,
                false,
                0,
                null,
                Lifetime.UNKNOWN,
                0);
        RecordPolicy policy = new RecordPolicy(durability, true, Truncation.OFF, false, 0);
        lane.executeFromApplication(
                () -> replica.mint(key, mint, policy, ReplicaRole.PRIMARY, failure -> done.countDown()));
        done.await();
    }
}

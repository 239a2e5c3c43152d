package io.dynamo.examples.benchmarks;

import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.json.Json;
import io.dynamo.json.Records;
import io.dynamo.json.Sum;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteOptions;

/**
 * Compares one embedded node with RocksDB's own API and with a hash map, from one thread. The cases take turns, so that a
 * busy machine slows them equally.
 */
public final class EmbeddedCost {
    private static final List<String> KEYS =
            IntStream.range(0, 10_000).mapToObj(i -> "key-" + i).toList();
    private static final int WARM_ROUNDS = 12;
    private static final int ROUNDS = 5;
    private static final long ROUND_NANOS = 200_000_000;
    private static final int CALLS_PER_CLOCK_READ = 20;

    record Profile(
            String name,
            String email,
            String city,
            String about,
            boolean active,
            int age,
            @Sum long coins) {
        static Profile of(String key) {
            return new Profile(key, key + "@example.com", "Paris", "x".repeat(100), true, 30, 0);
        }

        Profile older() {
            return new Profile(name, email, city, about, active, age + 1, coins);
        }
    }

    private interface Operation {
        void run(String key) throws RocksDBException;
    }

    private EmbeddedCost() {}

    /**
     * Prints the median time of each operation.
     *
     * @param args none
     */
    public static void main(String[] args) throws IOException, RocksDBException {
        Path directory = Files.createTempDirectory("embedded-cost");
        byte[] value = Json.codec(Profile.class).encode(Profile.of(KEYS.get(0)));
        DynamoConfig onDisk = DynamoConfig.empty().with("storage.rocksdb.path", directory.resolve("node"));
        try (DynamoNode memory = DynamoNode.open(DynamoConfig.empty().with("storage.engine", "memory"));
                DynamoNode disk = DynamoNode.open(onDisk);
                Options options = new Options().setCreateIfMissing(true);
                WriteOptions synced = new WriteOptions().setSync(true);
                RocksDB rocks = RocksDB.open(options, directory.resolve("plain").toString())) {
            Map<String, byte[]> map = new ConcurrentHashMap<>();
            for (String key : KEYS) {
                map.put(key, value);
                rocks.put(bytes(key), value);
            }
            Map<String, Operation> cases = new LinkedHashMap<>();
            cases.put("hash map, get", map::get);
            cases.put("hash map, put", key -> map.put(key, value));
            cases.put("RocksDB, get", key -> rocks.get(bytes(key)));
            cases.put("RocksDB, synced put", key -> rocks.put(synced, bytes(key), value));
            addCases(cases, "node in memory", memory, value);
            addCases(cases, "node on RocksDB", disk, value);
            measure(cases);
        } finally {
            Directories.delete(directory);
        }
    }

    private static void addCases(Map<String, Operation> cases, String name, DynamoNode node, byte[] value) {
        Store<byte[]> values = node.store("values", Codec.bytes(), Reconciler.siblings());
        Records<Profile> profiles = Records.open(node, "profiles", Profile.of(""));
        values.putAll(KEYS.stream().map(key -> Map.entry(key, value)));
        profiles.putAll(KEYS.stream().map(key -> Map.entry(key, Profile.of(key))));
        cases.put(name + ", get", values::get);
        cases.put(name + ", put", key -> values.put(key, value));
        cases.put(name + ", Records.get", profiles::get);
        cases.put(name + ", Records.update", key -> profiles.update(key, Profile::older));
    }

    private static void measure(Map<String, Operation> cases) throws RocksDBException {
        Map<String, double[]> micros = new LinkedHashMap<>();
        SplittableRandom random = new SplittableRandom(1);
        for (int round = -WARM_ROUNDS; round < ROUNDS; round++) {
            for (Map.Entry<String, Operation> one : cases.entrySet()) {
                long startNanos = System.nanoTime();
                long calls = 0;
                while (calls % CALLS_PER_CLOCK_READ != 0 || System.nanoTime() - startNanos < ROUND_NANOS) {
                    one.getValue().run(KEYS.get(random.nextInt(KEYS.size())));
                    calls++;
                }
                micros.computeIfAbsent(one.getKey(), name -> new double[ROUNDS])[Math.max(0, round)] =
                        (System.nanoTime() - startNanos) / 1e3 / calls;
            }
        }
        micros.forEach((name, samples) -> {
            Arrays.sort(samples);
            System.out.printf(Locale.ROOT, "%s: %.2f microseconds%n", name, samples[ROUNDS / 2]);
        });
    }

    private static byte[] bytes(String key) {
        return key.getBytes(StandardCharsets.UTF_8);
    }
}

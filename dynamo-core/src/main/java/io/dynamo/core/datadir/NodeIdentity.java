package io.dynamo.core.datadir;

import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.ring.Origin;
import io.dynamo.core.ring.Ring;
import io.dynamo.spi.NodeRuntime;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.StorageException;
import io.dynamo.spi.WriteBatch;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/**
 * Stores which node and cluster a data directory belongs to, and checks it at every start. A random directory id
 * distinguishes a wiped or copied directory from the one that the cluster knows (traps T5).
 */
public final class NodeIdentity {

    private static final String DIRECTORY = "directory";
    private static final String FORMAT = "format";
    private static final String CLUSTER_ID = "preset.id";
    private static final String TOKEN_KEY = "preset.token-key";
    /** Incremented with every change to the stored data, including the digest function. No other format is read. */
    private static final String CURRENT_FORMAT = "2";

    private NodeIdentity() {}

    /**
     * Reads the identity, or writes it on first use. If the storage engine has lost synced data, also stores that
     * recovery is needed.
     *
     * @param settings the settings that the identity must match
     * @return the directory id; fails with a {@link StorageException} if the directory has another format or
     *     belongs to another node or cluster, or if data is lost and there is no other member to copy it from
     */
    public static CompletableFuture<byte[]> claim(StorageEngine engine, NodeRuntime runtime, NodeSettings settings) {
        return identify(engine, runtime, settings)
                .thenCompose(directory -> RolledBackStorage.note(engine, settings, directory));
    }

    private static CompletableFuture<byte[]> identify(
            StorageEngine engine, NodeRuntime runtime, NodeSettings settings) {
        Map<String, String> wanted = new TreeMap<>();
        wanted.put("cluster.name", settings.cluster().name());
        wanted.put("cluster.partitions", Integer.toString(settings.cluster().partitions()));
        wanted.put("node.id", settings.nodeId());
        wanted.put("ring.hash", Ring.HASH);
        try {
            byte[] stored = new MetaStore(engine).get(MetaKey.IDENTITY);
            if (stored != null) {
                return compare(engine, settings, parse(stored), wanted);
            }
        } catch (StorageException e) {
            return CompletableFuture.failedFuture(e);
        }
        RandomGenerator random = runtime.random("directory");
        byte[] directory = ByteBuffer.allocate(16)
                .putLong(random.nextLong())
                .putLong(random.nextLong())
                .array();
        wanted.put(DIRECTORY, HexFormat.of().formatHex(directory));
        wanted.put(FORMAT, CURRENT_FORMAT);
        wanted.putAll(StoredPlacement.of(settings));
        Origin preset = settings.cluster().preset();
        if (preset != null && preset.id() != 0) {
            wanted.put(CLUSTER_ID, Long.toString(preset.id()));
            wanted.put(TOKEN_KEY, preset.tokenKey());
        }
        wanted.putAll(StoredPlacement.ofFirstStores(settings));
        WriteBatch first = put(wanted);
        if (settings.cluster().members().size() > 1) {
            RecoveryState.putUnknown(first);
        }
        return write(engine, first, directory);
    }

    /** Returns the origin of the preset cluster in which the directory was first used, or {@link Origin#NONE}. */
    static Origin origin(MetaStore meta) {
        Map<String, String> identity = parse(Objects.requireNonNullElse(meta.get(MetaKey.IDENTITY), new byte[0]));
        return new Origin(Long.parseLong(identity.getOrDefault(CLUSTER_ID, "0")), identity.getOrDefault(TOKEN_KEY, ""));
    }

    private static WriteBatch put(Map<String, String> identity) {
        return MetaKey.IDENTITY.put(format(identity).getBytes(StandardCharsets.UTF_8));
    }

    private static CompletableFuture<byte[]> write(StorageEngine engine, WriteBatch batch, byte[] directory) {
        return new MetaStore(engine).sync(batch).thenApply(stored -> directory);
    }

    private static CompletableFuture<byte[]> compare(
            StorageEngine engine, NodeSettings settings, Map<String, String> stored, Map<String, String> wanted) {
        String format = stored.getOrDefault(FORMAT, "(not set)");
        if (!format.equals(CURRENT_FORMAT)) {
            return refuse("the data directory has format " + format + "; allowed: " + CURRENT_FORMAT
                    + ". Start the version that wrote it, or use an empty directory");
        }
        List<String> differences = new ArrayList<>();
        wanted.forEach((name, value) -> {
            String before = stored.getOrDefault(name, "(not set)");
            if (!before.equals(value)) {
                differences.add(name + " = " + value + " is configured, the data directory has " + before);
            }
        });
        if (!differences.isEmpty()) {
            return refuse("the data directory belongs to another node or cluster: " + String.join("; ", differences));
        }
        differences.addAll(StoredPlacement.differences(stored, settings, engine));
        if (!differences.isEmpty()) {
            return refuse("the data directory was written with another placement: " + String.join("; ", differences)
                    + ". Data does not follow a change of the configuration, so acknowledged writes would not be"
                    + " found: restore the setting on all nodes. Members and N change with DynamoNode.admin(), and a"
                    + " new node joins with cluster.seeds");
        }
        byte[] directory = HexFormat.of().parseHex(stored.getOrDefault(DIRECTORY, ""));
        Map<String, String> now = new TreeMap<>(stored);
        now.putAll(StoredPlacement.of(settings));
        return now.equals(stored) ? CompletableFuture.completedFuture(directory) : write(engine, put(now), directory);
    }

    private static CompletableFuture<byte[]> refuse(String why) {
        return CompletableFuture.failedFuture(new StorageException(why, null));
    }

    private static String format(Map<String, String> values) {
        StringBuilder text = new StringBuilder();
        values.forEach(
                (name, value) -> text.append(name).append('=').append(value).append('\n'));
        return text.toString();
    }

    static Map<String, String> parse(byte[] text) {
        Map<String, String> values = new TreeMap<>();
        new String(text, StandardCharsets.UTF_8).lines().forEach(line -> {
            int equals = line.indexOf('=');
            values.put(line.substring(0, equals), line.substring(equals + 1));
        });
        return values;
    }
}

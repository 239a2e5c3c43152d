package io.dynamo.tests.sim;

import io.dynamo.core.node.NodeCore;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.WriteBatch;
import io.dynamo.testkit.internal.VirtualCluster;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the records that running nodes have passed to their disks, and that are not yet written. A node serves them
 * from its write buffer for as long as its disk hangs.
 */
final class BufferedRecords {
    private final VirtualCluster cluster;
    private final Disks disks;
    // By key and node.
    private final Map<String, Map<String, Buffered>> latest = new TreeMap<>();

    private record Buffered(@Nullable NodeCore process, VersionSet set) {}

    BufferedRecords(VirtualCluster cluster, Disks disks) {
        this.cluster = cluster;
        this.disks = disks;
    }

    /** Notes a batch that a node is about to write. */
    void stored(String id, WriteBatch batch) {
        forEachRecord(batch, (key, set) -> of(key).put(id, new Buffered(cluster.core(id), set)));
    }

    /** Notes that a batch was not written, so that its node no longer serves it. */
    void failed(String id, WriteBatch batch) {
        forEachRecord(batch, (key, set) -> of(key).remove(id, new Buffered(cluster.core(id), set)));
    }

    /** Returns the unwritten records of a key. Those of a process that has ended are lost, and do not count. */
    List<VersionSet> copies(String key) {
        of(key).entrySet()
                .removeIf(entry -> entry.getValue().process() != cluster.core(entry.getKey())
                        || entry.getValue().set().equals(disks.record(entry.getKey(), key)));
        return of(key).values().stream().map(Buffered::set).toList();
    }

    private Map<String, Buffered> of(String key) {
        return latest.computeIfAbsent(key, first -> new TreeMap<>());
    }

    private static void forEachRecord(WriteBatch batch, BiConsumer<String, VersionSet> action) {
        for (WriteBatch.Change change : batch.changes()) {
            if (change.space() == KeySpace.RECORDS) {
                action.accept(StoredKey.parse(change.key()).toString(), Disks.decode(change.space(), change.value()));
            }
        }
    }
}

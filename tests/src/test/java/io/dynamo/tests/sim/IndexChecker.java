package io.dynamo.tests.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.core.index.Index;
import io.dynamo.core.node.NodeCore;
import io.dynamo.core.replica.HintCodec;
import io.dynamo.core.replica.RecordCodec;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.spi.KeySpace;
import io.dynamo.testkit.internal.VirtualCluster;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/** Compares the index entries on a node's disk with its records and hints. */
record IndexChecker(VirtualCluster cluster, String id) {

    /** This holds at any moment, for each index that the node calls complete. */
    void assertNoEntryIsMissing() {
        Set<String> expected = new TreeSet<>();
        indexes().stream().filter(index -> index.percentBuilt() == 100).forEach(index -> addEntries(index, expected));
        expected.removeAll(stored());
        assertThat(expected).as("the missing entries of " + id).isEmpty();
    }

    void assertNoEntryIsLeftOver() {
        Set<String> allowed = new TreeSet<>();
        for (Index index : indexes()) {
            addEntries(index, allowed);
            for (int partition = 0; partition < core().services().partitions(); partition++) {
                allowed.add(HexFormat.of().formatHex(index.mark(partition)));
            }
        }
        Set<String> stored = stored();
        stored.removeAll(allowed);
        assertThat(stored).as("the entries of " + id + " without a record").isEmpty();
    }

    boolean isComplete() {
        return indexes().stream().allMatch(index -> index.percentBuilt() == 100);
    }

    List<Index> indexes() {
        return core().services().indexes().all();
    }

    Set<String> stored() {
        Set<String> keys = new TreeSet<>();
        byte[] range = StoredKey.indexRange();
        cluster.machine(id)
                .disk
                .scan(KeySpace.MERKLE, range, StoredKey.endOf(range))
                .forEach(entry -> keys.add(HexFormat.of().formatHex(entry.getKey())));
        return keys;
    }

    private NodeCore core() {
        return Objects.requireNonNull(cluster.core(id));
    }

    private void addEntries(Index index, Set<String> entries) {
        for (KeySpace space : List.of(KeySpace.RECORDS, KeySpace.HINTS)) {
            boolean isOwned = space == KeySpace.RECORDS;
            for (Map.Entry<byte[], byte[]> stored : cluster.machine(id).disk.scan(space, new byte[0], null)) {
                StoredKey key = StoredKey.parse(stored.getKey());
                if (key.store().equals(index.store())) {
                    byte[] bytes = stored.getValue();
                    VersionSet set = (isOwned ? RecordCodec.decode(key, bytes) : HintCodec.decode(key, bytes)).set();
                    index.termsOf(set)
                            .forEach(term -> entries.add(HexFormat.of().formatHex(index.entry(term, key, isOwned))));
                }
            }
        }
    }
}

package io.dynamo.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.dynamo.api.LocalCluster;
import io.dynamo.api.Option;
import io.dynamo.internal.store.TypedStore;
import io.dynamo.proto.ClusterStatus;
import io.dynamo.proto.NodeStatus;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests that the work in flight grows with the cluster, and that the slices of a scan cover each key once. */
class ParallelScanTest {
    private static final List<String> KEYS =
            IntStream.range(0, 400).mapToObj(i -> "k" + i).sorted().toList();

    @Test
    void anyNumberOfSlices_returnsEachKeyOnce_evenAfterAFailedPage() throws IOException {
        try (LocalCluster cluster = Contents.cluster(1)) {
            TypedStore<byte[]> store = TypedStore.of(Contents.store(cluster.node("a"), "files"));
            // Each of the eight partitions has several pages.
            store.putAll(KEYS.stream().map(key -> Map.entry(key, new byte[16_000])));

            for (int slices : List.of(1, 3, 8, 11)) {
                ParallelScan scan = new ParallelScan(store, "", slices);
                List<String> found = new ArrayList<>();
                assertThatIllegalArgumentException().isThrownBy(() -> {
                    while (scan.hasNext()) {
                        scan.next(Option.r(found.size() < 50 ? 1 : 99)).forEach(entry -> found.add(entry.key()));
                    }
                });
                while (scan.hasNext()) {
                    scan.next(Option.r(1)).forEach(entry -> found.add(entry.key()));
                }
                assertThat(found.stream().sorted().toList())
                        .as("%d slices", slices)
                        .isEqualTo(KEYS);
            }
        }
    }

    @Test
    void width_growsWithTheNodes_upToALimit() {
        assertThat(Pace.concurrency(cluster(3), false)).isEqualTo(3);
        assertThat(Pace.concurrency(cluster(12), false)).isEqualTo(12);
        assertThat(Pace.concurrency(cluster(3), true)).isEqualTo(12);
        assertThat(Pace.concurrency(cluster(1_000), true)).isBetween(12, 128);
    }

    private static ClusterStatus cluster(int nodes) {
        return ClusterStatus.newBuilder()
                .addAllNodes(Collections.nCopies(nodes, NodeStatus.getDefaultInstance()))
                .build();
    }
}

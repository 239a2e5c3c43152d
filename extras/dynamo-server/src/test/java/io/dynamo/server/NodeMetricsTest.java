package io.dynamo.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Reconciler;
import io.dynamo.api.admin.StoreDrop;
import io.dynamo.metrics.NodeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Meters do not outlive the node or the store that they describe. */
class NodeMetricsTest {

    private static final DynamoConfig CONFIG = DynamoConfig.of(
            Map.of("quorum.r", "1", "quorum.w", "1", "cluster.partitions", "4", "request.timeout", "10s"));

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

    @Test
    void reopenedNode_replacesAllItsMeters_andNoneOfAnotherNode() {
        registry.config().commonTags("zone", "eu");
        try (LocalCluster cluster = DynamoNode.local(2, CONFIG)) {
            for (String id : new String[] {"a", "b"}) {
                new NodeMetrics(cluster.node(id)).bindTo(registry);
                read(cluster.node(id), "old");
                read(cluster.node(id), "notes");
            }
            var before = registry.get("dynamo.requests.shed").tag("node", "a").meter();
            cluster.node("a").close();

            try (DynamoNode again = DynamoNode.open(CONFIG.with("storage.engine", "memory"))) {
                new NodeMetrics(again).bindTo(registry);
                read(again, "notes");

                assertThat(registry.scrape())
                        .contains(
                                "dynamo_live{node=\"a\",zone=\"eu\"} 1.0",
                                "dynamo_reads_seconds_count{node=\"a\",store=\"notes\",zone=\"eu\"} 1\n",
                                "dynamo_reads_seconds_count{node=\"b\",store=\"old\",zone=\"eu\"} 1\n",
                                "dynamo_hints_waiting{node=\"b\",target=\"a\"")
                        .doesNotContain("node=\"a\",store=\"old\"", "target=\"b\"");
                assertThat(registry.get("dynamo.requests.shed").tag("node", "a").meter())
                        .isNotSameAs(before);
            }
        }
    }

    @Test
    void droppedStore_givesItsPlaceToTheNextStore() {
        try (LocalCluster cluster = DynamoNode.local(1, CONFIG)) {
            DynamoNode node = cluster.node("a");
            new NodeMetrics(node).bindTo(registry);
            for (int i = 0; i <= 50; i++) {
                read(node, "s" + i);
            }

            node.admin()
                    .change(StoreDrop.of("s0").forced())
                    .toCompletableFuture()
                    .join();
            read(node, "next");
            read(node, "surplus");

            assertThat(registry.scrape())
                    .contains("store=\"next\"", "store=\"s1\"")
                    .doesNotContain("store=\"s0\"", "store=\"surplus\"");
        }
    }

    private static void read(DynamoNode node, String store) {
        node.store(store, Codec.utf8(), Reconciler.siblings()).get("k");
    }
}

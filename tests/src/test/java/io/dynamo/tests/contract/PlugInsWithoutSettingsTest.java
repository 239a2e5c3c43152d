package io.dynamo.tests.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Reconciler;
import io.dynamo.spi.PluginConfig;
import io.dynamo.spi.Transport;
import io.dynamo.spi.TransportProvider;
import io.dynamo.transport.grpc.GrpcTransportProvider;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class PlugInsWithoutSettingsTest {
    private static final DynamoConfig CONFIG = DynamoConfig.empty()
            .with("storage.engine", "held")
            .with("transport.type", "portless")
            .with("request.timeout", "10s");

    /** A transport without settings, which gets a new address at each start. */
    public static final class Portless implements TransportProvider {
        @Override
        public String name() {
            return "portless";
        }

        @Override
        public Transport create(PluginConfig config, Identity identity) {
            var anyPort =
                    new PluginConfig("", DynamoConfig.empty().with("port", 0).settings());
            return new GrpcTransportProvider().create(anyPort, identity);
        }
    }

    @Test
    void localCluster_startsAndRestartsItsNodes() {
        try (LocalCluster cluster = DynamoNode.local(3, CONFIG)) {
            cluster.kill("b");
            cluster.node("a").store("s", Codec.utf8(), Reconciler.siblings()).put("k", "v");
            DynamoNode b = cluster.restart("b");

            await().atMost(Duration.ofMinutes(1))
                    .until(() -> cluster.nodes().stream()
                            .allMatch(node -> node.health().ready()));
            assertThat(b.store("s", Codec.utf8(), Reconciler.siblings())
                            .get("k")
                            .value())
                    .contains("v");
        }
    }

    @Test
    void pathOrPort_thatTheUserSets_isStillRefused() {
        DynamoConfig config =
                CONFIG.with("storage.held.path", "data", "my.conf: 1").with("transport.portless.port", 1, "my.conf: 2");

        assertThatThrownBy(() -> DynamoNode.local(3, config).close())
                .hasMessageContainingAll("(my.conf: 1): unknown key", "(my.conf: 2): unknown key");
    }
}

package io.dynamo.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.UnavailableException;
import io.dynamo.client.DynamoClient;
import io.dynamo.spi.Address;
import io.dynamo.testsupport.FreePorts;
import java.time.Duration;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that a dead connection that was never closed is detected by its keepalive, logged and replaced. */
@Timeout(120)
class BlackholedLinkIT {

    @Test
    @Tag("nightly")
    void unresponsiveConnection_isClosedWithAReasonAndReplaced() throws Exception {
        Traffic traffic = new Traffic();
        try (CapturedLog log = new CapturedLog();
                GrpcTransport to = GrpcTransports.open("red", "b");
                GrpcTransport from = GrpcTransports.open(
                        "red", "a", "advanced.keepalive", "10s", "advanced.keepalive-timeout", "500ms");
                BlackholeProxy between = new BlackholeProxy(to.start(traffic).port())) {
            from.start(frame -> {});
            Address address = new Address("127.0.0.1", between.port());
            traffic.arrivesFrom(from, address);
            assertThat(log.lines()).isEmpty();

            between.unresponsive(true);

            Awaitility.await()
                    .atMost(Duration.ofSeconds(40))
                    .untilAsserted(() -> assertThat(log.lines())
                            .anySatisfy(line -> assertThat(line)
                                    .startsWith("node a has no stream to " + address)
                                    .containsIgnoringCase("keepalive")));
            between.unresponsive(false);
            traffic.arrivesFrom(from, address);
        }
    }

    @Test
    @Tag("deep")
    void peerThatNeverResponds_timesOut() throws Exception {
        Traffic traffic = new Traffic();
        try (GrpcTransport to = GrpcTransports.open("red", "b");
                GrpcTransport from = GrpcTransports.open("red", "a", "connect-timeout", "500ms");
                BlackholeProxy between = new BlackholeProxy(to.start(traffic).port())) {
            from.start(frame -> {});
            Address address = new Address("127.0.0.1", between.port());
            between.dead(true);
            traffic.neverArrivesFrom(from, address, () -> between.swallowed() > 0);
            between.dead(false);
            traffic.arrivesFrom(from, address);
            assertThat(from.problem(address)).isEmpty();
        }
    }

    @Test
    void peerThatAnswersLate_getsTheQueuedFrames() throws Exception {
        Traffic traffic = new Traffic();
        try (GrpcTransport to = GrpcTransports.open("red", "b");
                GrpcTransport from = GrpcTransports.open("red", "a", "connect-timeout", "30s");
                BlackholeProxy between = new BlackholeProxy(to.start(traffic).port())) {
            from.start(frame -> {});
            Address address = new Address("127.0.0.1", between.port());
            between.unresponsive(true);
            traffic.neverArrivesFrom(from, address, () -> true);
            between.unresponsive(false);
            assertThat(traffic.arrivesFrom(from, address)).isPositive();
        }
    }

    @Test
    @Tag("deep")
    void nodeThatNeverResponds_timesOutForClients() throws Exception {
        int port = FreePorts.inARow(1);
        try (BlackholeProxy between = new BlackholeProxy(port);
                DynamoNode node = DynamoNode.open(DynamoConfig.of(Map.of(
                        "storage.engine",
                        "memory",
                        "node.id",
                        "a",
                        "transport.type",
                        "grpc",
                        "transport.grpc.port",
                        "" + port,
                        "node.address",
                        "127.0.0.1:" + between.port())));
                DynamoClient client = DynamoClient.connect(DynamoConfig.empty()
                        .with("client.seeds", "127.0.0.1:" + between.port())
                        .with("client.timeout", "2s"))) {
            assertThat(node.health().ready()).isTrue();
            Store<String> store = client.store("s", Codec.utf8(), Reconciler.siblings());
            store.put("k", "v", Context.none());

            between.dead(true);
            between.cut();
            Awaitility.await().atMost(Duration.ofSeconds(10)).until(() -> {
                assertThatThrownBy(() -> store.get("k")).isInstanceOf(UnavailableException.class);
                return between.swallowed() > 0;
            });
            between.dead(false);

            Awaitility.await()
                    .atMost(Duration.ofSeconds(15))
                    .ignoreExceptions()
                    .untilAsserted(() -> assertThat(store.get("k").value()).contains("v"));
        }
    }
}

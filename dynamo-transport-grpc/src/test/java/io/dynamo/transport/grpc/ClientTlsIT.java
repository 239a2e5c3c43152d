package io.dynamo.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.StoreQuorum;
import io.dynamo.api.UnavailableException;
import io.dynamo.client.DynamoClient;
import io.dynamo.testkit.Certificates;
import io.dynamo.testkit.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that with TLS a client needs a certificate too, which need not contain a node id. */
@Tag("deep")
class ClientTlsIT {

    private static Certificates node;
    private static Certificates shop;
    private static Certificates operator;

    @TempDir
    static Path folder;

    @BeforeAll
    static void makeCertificates() throws Exception {
        node = Certificates.make(folder, "node", "a");
        shop = Certificates.make(folder, "shop", "shop-client");
        operator = Certificates.make(folder, "operator", "operator-3");
    }

    private static DynamoConfig client(int port, Certificates own, Path trust) {
        return DynamoConfig.of(Map.of(
                "client.seeds", "127.0.0.1:" + port,
                "client.timeout", "5s",
                "client.tls.cert", own.cert().toString(),
                "client.tls.key", own.key().toString(),
                "client.tls.trust", trust.toString()));
    }

    private static DynamoConfig node(int port, Certificates own, Path trust) {
        return DynamoConfig.of(Map.of(
                "node.id",
                "a",
                "transport.type",
                "grpc",
                "transport.grpc.port",
                "" + port,
                "transport.grpc.tls.cert",
                own.cert().toString(),
                "transport.grpc.tls.key",
                own.key().toString(),
                "transport.grpc.tls.trust",
                trust.toString()));
    }

    @Test
    void clientWithATrustedCertificate_isServed_othersAreNot() throws Exception {
        Path trustOfNode = Certificates.trust(folder.resolve("node.trust"), node, shop);
        Path trustOfClients = Certificates.trust(folder.resolve("clients.trust"), node);
        int port = FreePorts.inARow(1);
        try (DynamoNode open = DynamoNode.open(node(port, node, trustOfNode))) {
            try (DynamoClient client = DynamoClient.connect(client(port, shop, trustOfClients))) {
                Store<String> store = client.store("s", Codec.utf8(), Reconciler.siblings());
                store.put("k", "v", Context.none());
                assertThat(store.get("k").value()).contains("v");
            }
            assertThat(open.store("s", Codec.utf8(), Reconciler.siblings())
                            .get("k")
                            .value())
                    .contains("v");
            assertThatThrownBy(() -> DynamoClient.connect(client(port, operator, trustOfClients)))
                    .isInstanceOf(UnavailableException.class);
            assertThatThrownBy(() -> DynamoClient.connect("127.0.0.1:" + port))
                    .isInstanceOf(UnavailableException.class)
                    .hasMessageContaining("client.tls.cert");
        }
    }

    @Test
    void change_needsAMemberOrAllowedCertificate() throws Exception {
        Path trust = Certificates.trust(folder.resolve("trust"), node, shop, operator);
        int port = FreePorts.inARow(1);
        StoreQuorum quorum = new StoreQuorum("s", 2, 1, 2);
        try (DynamoNode open =
                DynamoNode.open(node(port, node, trust).with("transport.grpc.tls.admins", "somebody, operator-3"))) {
            long before = open.admin().members().number();
            try (DynamoClient client = DynamoClient.connect(client(port, shop, trust))) {
                assertThat(client.admin().plan(quorum).toCompletableFuture().join())
                        .isNotNull();
                assertThat(client.admin().change(quorum))
                        .failsWithin(Duration.ofSeconds(20))
                        .withThrowableOfType(ExecutionException.class)
                        .withCauseInstanceOf(SecurityException.class)
                        .withMessageContaining("shop-client")
                        .withMessageContaining("transport.grpc.tls.admins");
            }
            assertThat(open.admin().members().number()).isEqualTo(before);

            try (DynamoClient client = DynamoClient.connect(client(port, operator, trust))) {
                assertThat(client.admin()
                                .change(quorum)
                                .toCompletableFuture()
                                .join()
                                .quorum("s"))
                        .isEqualTo(quorum);
            }
            try (DynamoClient client = DynamoClient.connect(client(port, node, trust))) {
                assertThat(client.admin().change(quorum))
                        .succeedsWithin(Duration.ofSeconds(20))
                        .isEqualTo(open.admin().members());
            }
        }
    }
}

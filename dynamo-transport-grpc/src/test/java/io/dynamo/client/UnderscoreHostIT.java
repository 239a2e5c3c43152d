package io.dynamo.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.testsupport.FakeDns;
import io.dynamo.testsupport.FreePorts;
import io.dynamo.transport.grpc.Issued;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes and clients use host names with an underscore, as Docker Compose makes them. */
@Tag("nightly")
class UnderscoreHostIT {

    @ParameterizedTest
    @ValueSource(strings = {"plaintext", "tls"})
    void cluster_works(String security, @TempDir Path directory) {
        FakeDns.run(directory, Program.class, security, "" + FreePorts.inARow(2));
    }

    record Program(boolean usesTls, int port, Issued ca) {
        public static void main(String[] args) throws Exception {
            FakeDns.answer("127.0.0.1 localhost shop_a shop_b.shop_default shop_other");
            new Program(args[0].equals("tls"), Integer.parseInt(args[1]), Issued.authority("ca")).run();
        }

        private void run() throws Exception {
            DynamoConfig first = node("a", "shop_a", port);
            var opening = CompletableFuture.supplyAsync(() -> DynamoNode.open(first), task -> new Thread(task).start());
            try (DynamoNode b = DynamoNode.open(node("b", "shop_b.shop_default", port + 1));
                    DynamoNode a = opening.join();
                    DynamoClient client = client("shop_b.shop_default:" + (port + 1), ca)) {
                Store<String> notes = client.store("notes", Codec.utf8(), Reconciler.siblings());
                notes.put("k", "v", Option.w(2));
                assertThat(notes.get("k").value()).contains("v");
                if (usesTls) {
                    assertThatThrownBy(() -> client("shop_other:" + port, ca))
                            .hasMessageContaining("not valid for this host name");
                    assertThatThrownBy(() -> client("shop_a:" + port, Issued.authority("other")))
                            .hasMessageContaining("not in tls.trust");
                }
            }
        }

        private DynamoConfig node(String id, String host, int ownPort) throws Exception {
            return tls("transport.grpc.tls.", ca.issue(id, "client server DNS:" + host + " DNS:" + id), ca)
                    .with("node.id", id)
                    .with("storage.engine", "memory")
                    .with("transport.grpc.host", host)
                    .with("transport.grpc.port", ownPort)
                    .with("request.timeout", "10s")
                    .with("cluster.partitions", 8)
                    .with("cluster.secret", "only for this test")
                    .with("cluster.ready-timeout", "30s")
                    .with("cluster.seeds", "shop_a:" + port + ",shop_b.shop_default:" + (port + 1));
        }

        private DynamoClient client(String seed, Issued trusted) throws Exception {
            return DynamoClient.connect(tls("client.tls.", ca.issue("shop", "client"), trusted)
                    .with("client.seeds", seed)
                    .with("client.timeout", "10s"));
        }

        private DynamoConfig tls(String section, Issued own, Issued trusted) throws Exception {
            Path folder = Files.createTempDirectory(Path.of("."), "tls");
            own.write(folder);
            return !usesTls
                    ? DynamoConfig.empty()
                    : DynamoConfig.empty()
                            .with(section + "cert", folder.resolve("cert.pem"))
                            .with(section + "key", folder.resolve("key.pem"))
                            .with(section + "trust", Files.writeString(folder.resolve("trust.pem"), trusted.pem()));
        }
    }
}

package io.dynamo.client;

import static io.dynamo.testsupport.ChildProcess.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.spi.Address;
import io.dynamo.testsupport.FreePorts;
import io.dynamo.transport.grpc.CapturedLog;
import io.dynamo.transport.grpc.Issued;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes and clients keep their trust if a new file lacks the CA of the nodes that they connect to. */
@Tag("deep")
class WrongTrustFileIT {

    private final int port = FreePorts.inARow(2);

    @TempDir
    private Path folder;

    private Issued ca;

    @BeforeEach
    void makeAuthority() throws Exception {
        ca = Issued.authority("ca");
    }

    @Test
    void client_keepsItsTrust_untilTheNodesHaveTheNewAuthority() throws Exception {
        Issued next = Issued.authority("next");
        // The timer has no thread: the test runs its task.
        ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, task -> null);
        DynamoConfig config = tls("client.tls.", "shop", ca).with("client.seeds", "127.0.0.1:" + port);
        Channels channels = new Channels(ClientSettings.read(config), timer);
        Runnable reload = timer.getQueue().element();
        try (CapturedLog log = new CapturedLog(Channels.class.getName())) {
            try (DynamoNode a = DynamoNode.open(node("a", ca))) {
                call(channels);
                trust("shop", next.pem());
                reload.run();

                assertThat(log.warnings()).singleElement().asString().contains("client.tls.trust", "lacks the CA");
                call(channels);
            }
            try (DynamoNode a = DynamoNode.open(node("a", next))) {
                patiently("the new trust").ignoreExceptions().until(() -> {
                    reload.run();
                    channels.reconnect();
                    call(channels);
                    return true;
                });
            }
        } finally {
            channels.close();
        }
    }

    @Test
    void node_keepsItsTrust_ifTheFileHasOnlyItsOwnCertificate() throws Exception {
        String seeds = "127.0.0.1:" + port + ",127.0.0.1:" + (port + 1);
        DynamoConfig first = node("a", ca).with("cluster.seeds", seeds);
        var opening = CompletableFuture.supplyAsync(() -> DynamoNode.open(first), task -> new Thread(task).start());
        try (CapturedLog log = new CapturedLog();
                DynamoNode b = DynamoNode.open(node("b", ca).with("cluster.seeds", seeds));
                DynamoNode a = opening.join()) {
            patiently("a link").until(() -> a.health().ready());
            trust("a", Files.readString(folder.resolve("a/cert.pem")));

            patiently("a warning").until(() -> log.warnings().toString().contains("lacks the CA of the nodes"));
            assertThat(a.health().missing()).isEmpty();
        }
    }

    private void call(Channels channels) {
        var unused = HealthGrpc.newBlockingStub(channels.channelTo(new Address("127.0.0.1", port)))
                .check(HealthCheckRequest.getDefaultInstance());
    }

    private DynamoConfig node(String id, Issued issuer) throws Exception {
        return tls("transport.grpc.tls.", id, issuer)
                .with("transport.grpc.tls.reload", "50ms")
                .with("transport.grpc.port", port + id.charAt(0) - 'a')
                .with("node.id", id)
                .with("storage.engine", "memory")
                .with("cluster.partitions", 8)
                .with("cluster.ready-timeout", "30s")
                .with("cluster.secret", "only for this test");
    }

    private DynamoConfig tls(String section, String name, Issued issuer) throws Exception {
        Path own = Files.createDirectories(folder.resolve(name));
        issuer.issue(name, "client server IP:127.0.0.1").write(own);
        trust(name, ca.pem());
        return DynamoConfig.empty()
                .with(section + "cert", own.resolve("cert.pem"))
                .with(section + "key", own.resolve("key.pem"))
                .with(section + "trust", own.resolve("trust.pem"));
    }

    private void trust(String name, String pem) throws Exception {
        Path next = Files.writeString(folder.resolve("next.pem"), pem);
        Files.move(next, folder.resolve(name).resolve("trust.pem"), StandardCopyOption.ATOMIC_MOVE);
    }
}

package io.dynamo.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.testsupport.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes share their TLS files, as in the Kubernetes manifests, so a bad file reaches all of them at once. */
@Tag("nightly")
@Timeout(120)
class UnusableRenewalIT {

    private static final String NAMES = " DNS:n0 DNS:n1 DNS:n2 IP:127.0.0.1";
    private static final Duration MAX_AGE = Duration.ofSeconds(2);

    @TempDir
    Path folder;

    private final int port = FreePorts.inARow(3);

    @Test
    void unusableRenewal_onAllNodes_failsNoRequest() throws Exception {
        Issued ca = Issued.authority("ca");
        Files.writeString(folder.resolve("trust.pem"), ca.pem());
        ca.issue("nodes", "client server" + NAMES).write(folder);
        List<CompletableFuture<DynamoNode>> opening = IntStream.range(0, 3)
                .mapToObj(i -> CompletableFuture.supplyAsync(() -> open(i), task -> new Thread(task).start()))
                .toList();
        try (CapturedLog log = new CapturedLog();
                DynamoNode first = opening.get(0).join();
                DynamoNode second = opening.get(1).join();
                DynamoNode third = opening.get(2).join()) {
            Store<String> notes = first.store("notes", Codec.utf8(), Reconciler.lastWriteWins());
            notes.put("k", "before");

            ca.issue("nodes", "server" + NAMES).write(folder);

            await().during(MAX_AGE.multipliedBy(3))
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> {
                        notes.put("k", "after");
                        return true;
                    });
            await().until(() -> second.health().ready() && third.health().ready());
            assertThat(log.warnings()).anyMatch(line -> line.contains("would refuse") && line.contains("cert = "));
        }
    }

    private DynamoNode open(int index) {
        return DynamoNode.open(DynamoConfig.empty()
                .with("node.id", "n" + index)
                .with("storage.engine", "memory")
                .with("cluster.secret", "a shared secret")
                .with("cluster.partitions", 16)
                .with("cluster.seeds", "127.0.0.1:" + port + ",127.0.0.1:" + (port + 1) + ",127.0.0.1:" + (port + 2))
                .with("request.timeout", "10s")
                .with("transport.grpc.port", port + index)
                .with("transport.grpc.tls.reload", "200ms")
                .with("transport.grpc.tls.max-age", MAX_AGE.toSeconds() + "s")
                .with("transport.grpc.tls.cert", folder.resolve("cert.pem"))
                .with("transport.grpc.tls.key", folder.resolve("key.pem"))
                .with("transport.grpc.tls.trust", folder.resolve("trust.pem")));
    }
}

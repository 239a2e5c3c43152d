package io.dynamo.client;

import static io.dynamo.testsupport.ChildProcess.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.testsupport.Certificates;
import io.dynamo.testsupport.ChildProcess;
import io.dynamo.testsupport.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a rolling restart with TLS in which each node returns under its name at a new IP address, as in Kubernetes.
 * The cluster and the application have a JVM each, so that they do not share a DNS cache.
 */
@Tag("nightly")
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs several loopback addresses")
class RolloutIT {

    private static final List<String> NODES = List.of("a", "b", "c");

    @TempDir
    private Path directory;

    private final int port = FreePorts.inARow(1);

    @Test
    void client_whoseDnsCacheNeverExpires_followsEveryNode_andNoPutFails() throws Exception {
        Certificates authority = Certificates.authority(directory, "authority");
        for (String name : List.of("a", "b", "c", "shop")) {
            authority.sign(name, name, -1);
        }
        try (ChildProcess cluster = start(Cluster.class, "-Dsun.net.inetaddr.ttl=0")) {
            cluster.awaitOutput("all are ready");
            Files.copy(directory.resolve("Cluster.hosts"), directory.resolve("Application.hosts"));
            try (ChildProcess application = start(Application.class, "-Dsun.net.inetaddr.ttl=-1")) {
                assertThat(application.exitCode())
                        .as(() -> application.output() + cluster.output())
                        .isZero();
            }
        }
    }

    private ChildProcess start(Class<?> program, String cache) {
        String hosts = "-Djdk.net.hosts.file=" + program.getSimpleName() + ".hosts";
        String classPath = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        return new ChildProcess(
                directory, ChildProcess.java(List.of(hosts, cache, "-cp", classPath, program.getName(), "" + port)));
    }

    private static DynamoConfig tls(String prefix, String name) {
        return DynamoConfig.empty()
                .with(prefix + ".tls.cert", name + ".cert.pem")
                .with(prefix + ".tls.key", name + ".key.pem")
                .with(prefix + ".tls.trust", "authority.cert.pem");
    }

    /** Asks for the restart of each node, and writes until it has reached that node again. */
    static final class Application {
        public static void main(String[] args) throws IOException {
            DynamoConfig config = tls("client", "shop")
                    .with("client.seeds", "a:" + args[0])
                    .with("client.timeout", "20s")
                    .with("client.refresh", "10m");
            try (DynamoClient client = DynamoClient.connect(config)) {
                Store<String> store = client.store("s", Codec.utf8(), Reconciler.lastWriteWins());
                for (String id : NODES) {
                    Files.createFile(Path.of(id + ".restart"));
                    patiently("an answer of " + id).until(() -> {
                        store.put("k" + System.nanoTime(), "v", Context.none());
                        return Files.exists(Path.of(id + ".back"))
                                && client.health().node().equals(id);
                    });
                }
            }
        }
    }

    /** Runs the nodes until it is killed. */
    static final class Cluster {
        public static void main(String[] args) throws IOException {
            publish(0);
            List<CompletableFuture<DynamoNode>> nodes = new ArrayList<>();
            NODES.forEach(id -> nodes.add(open(id, args[0])));
            awaitReady(nodes);
            for (int i = 0; i < NODES.size(); i++) {
                String id = NODES.get(i);
                patiently("the turn of " + id).until(() -> Files.exists(Path.of(id + ".restart")));
                nodes.get(i).join().close();
                publish(i + 1);
                nodes.set(i, open(id, args[0]));
                awaitReady(nodes);
                Files.createFile(Path.of(id + ".back"));
            }
            System.in.readAllBytes();
        }

        private static void awaitReady(List<CompletableFuture<DynamoNode>> nodes) {
            patiently("ready nodes")
                    .until(() ->
                            nodes.stream().allMatch(node -> node.join().health().ready()));
            System.out.println("all are ready");
        }

        private static void publish(int moved) throws IOException {
            List<String> lines = new ArrayList<>();
            for (int i = 0; i < NODES.size(); i++) {
                lines.add("127.0.0." + (i + (i < moved ? 20 : 10)) + " " + NODES.get(i));
            }
            Files.move(Files.write(Path.of("next"), lines), Path.of("Cluster.hosts"), StandardCopyOption.ATOMIC_MOVE);
        }

        private static CompletableFuture<DynamoNode> open(String id, String port) {
            DynamoConfig config = tls("transport.grpc", id)
                    .with("node.id", id)
                    .with("storage.engine", "memory")
                    .with("cluster.partitions", 16)
                    .with("cluster.ready-timeout", "1m")
                    .with("cluster.secret", "known to members")
                    .with("cluster.seeds", "a:" + port + ",b:" + port + ",c:" + port)
                    .with("transport.type", "grpc")
                    .with("transport.grpc.host", id)
                    .with("transport.grpc.bind", id)
                    .with("transport.grpc.port", port);
            return CompletableFuture.supplyAsync(() -> DynamoNode.open(config), task -> new Thread(task).start());
        }
    }
}

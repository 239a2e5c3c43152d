package io.dynamo.server;

import static io.dynamo.testsupport.ChildProcess.patiently;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Option;
import io.dynamo.api.QuorumException;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.admin.MembershipChange;
import io.dynamo.core.embedded.EmbeddedNode;
import io.dynamo.testsupport.FreePorts;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MonitoringServerTest {

    private static final DynamoConfig CONFIG = DynamoConfig.of(
            Map.of("quorum.r", "1", "quorum.w", "1", "cluster.partitions", "4", "request.timeout", "10s"));

    private final int port = FreePorts.inARow(1);
    private final MonitoringServer server = new MonitoringServer("127.0.0.1", port);

    @AfterEach
    void close() {
        server.close();
    }

    @Test
    void health_followsTheNode_fromOpeningToClosed() {
        try (LocalCluster cluster = DynamoNode.local(1, CONFIG)) {
            assertThat(passed()).as("opening").containsExactly("live");

            server.monitor(cluster.node("a"));
            assertThat(passed()).containsExactly("live", "serving", "recovered", "ready");

            cluster.node("a").close();
            assertThat(passed()).as("closed").isEmpty();
            assertThat(get("/metrics").body()).contains("dynamo_failed{node=\"a\"} 0.0");
        }
    }

    @Test
    @Tag("deep")
    void metrics_ofANodeThatHasLeft_reportNoFailure() {
        try (LocalCluster cluster = DynamoNode.local(2, CONFIG.with("quorum.n", 1))) {
            server.monitor(cluster.node("b"));
            cluster.node("a")
                    .admin()
                    .change(MembershipChange.leave("b"))
                    .toCompletableFuture()
                    .join();
            patiently("b to stop").until(() -> passed().isEmpty());

            assertThat(get("/metrics").body()).contains("dynamo_failed{node=\"b\"} 0.0");
        }
    }

    @Test
    void metrics_ofANodeThatStoppedItself_reportAFailure() {
        try (LocalCluster cluster = DynamoNode.local(1, CONFIG)) {
            server.monitor(cluster.node("a"));
            ((EmbeddedNode) cluster.node("a"))
                    .core()
                    .services()
                    .stopReason()
                    .markBroken(new IllegalStateException("a bug"));

            assertThat(get("/metrics").body()).contains("dynamo_failed{node=\"a\"} 1.0");
        }
    }

    @Test
    @Tag("deep")
    void health_afterALostDisk_isServing_butRecoveredOnlyWithItsData(@TempDir Path data) throws IOException {
        DynamoConfig onDisk = CONFIG.with("storage.engine", "rocksdb").with("storage.rocksdb.path", data);
        try (LocalCluster cluster = DynamoNode.local(3, onDisk)) {
            cluster.kill("a");
            cluster.kill("b");
            Files.move(data.resolve("a"), data.resolve("lost"));

            server.monitor(cluster.restart("a"));
            assertThat(passed()).containsExactly("live", "serving");
            assertThat(get("/health/recovered").body()).contains("waiting for [b");

            cluster.restart("b");
            patiently("the recovery").until(() -> passed().contains("recovered"));
        }
    }

    @Test
    void metrics_countRequestsByStore_inBuckets() {
        try (LocalCluster cluster = DynamoNode.local(2, CONFIG)) {
            server.monitor(cluster.node("a"));
            Store<String> notes = cluster.node("a").store("notes", Codec.utf8(), Reconciler.siblings());
            notes.put("k", "one", Context.none());
            notes.get("k");
            notes.get("k");
            cluster.kill("b");
            assertThatThrownBy(() -> notes.get("k", Option.r(2), Option.timeout(Duration.ofMillis(300))))
                    .isInstanceOf(QuorumException.class);

            assertThat(get("/metrics").body().lines())
                    .anyMatch(line ->
                            line.startsWith("dynamo_reads_seconds_bucket{node=\"a\",store=\"notes\",le=\"0.001\"}"))
                    .contains(
                            "dynamo_writes_seconds_bucket{node=\"a\",store=\"notes\",le=\"+Inf\"} 1",
                            "dynamo_reads_seconds_bucket{node=\"a\",store=\"notes\",le=\"+Inf\"} 2",
                            "dynamo_requests_failed_total{node=\"a\",store=\"notes\"} 1.0");
        }
    }

    @Test
    void metrics_ofMoreThanFiftyStores_shareATag() {
        try (LocalCluster cluster = DynamoNode.local(1, CONFIG)) {
            server.monitor(cluster.node("a"));
            for (int i = 0; i < 53; i++) {
                cluster.node("a")
                        .store("s" + i, Codec.utf8(), Reconciler.siblings())
                        .get("k");
            }

            assertThat(get("/metrics").body().lines().filter(line -> line.startsWith("dynamo_reads_seconds_count")))
                    .hasSize(51)
                    .contains("dynamo_reads_seconds_count{node=\"a\",store=\"(other)\"} 3");
        }
    }

    @Test
    @Tag("deep")
    void metrics_ofAMemberThatJoinsLater_appear() {
        try (LocalCluster cluster = DynamoNode.local(1, CONFIG)) {
            server.monitor(cluster.node("a"));

            cluster.add();

            patiently("the new member")
                    .until(() -> get("/metrics").body().contains("dynamo_hints_waiting{node=\"a\",target=\"b\"}"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"GET /hea", "POST /health/live HTTP/1.1\r\nContent-Length: 9\r\n\r\n"})
    @Timeout(9) // After ten seconds the JDK ends such requests itself.
    @Tag("deep")
    void unfinishedRequests_takeFewThreads_andProbesAreAnswered(String start) throws IOException {
        int before = Thread.activeCount();
        List<Socket> stalled = new ArrayList<>();
        try {
            for (int i = 0; i < 200; i++) {
                stalled.add(new Socket("127.0.0.1", port));
                stalled.get(i).getOutputStream().write(start.getBytes(StandardCharsets.US_ASCII));
            }

            assertThat(passed()).containsExactly("live");
            assertThat(Thread.activeCount() - before).isLessThan(80);
        } finally {
            for (Socket socket : stalled) {
                socket.close();
            }
        }
    }

    @Test
    void metrics_ofBackups_followTheNewestCompleteFile_andTheFailureMarker(@TempDir Path backups) throws IOException {
        server.export(MonitorBackupsCommand.meters(backups.toFile(), 8_000));
        assertThat(get("/metrics").body())
                .containsPattern("backup_timestamp.*} 8.0")
                .containsPattern("backup_failed.*} 0.0");

        Files.setLastModifiedTime(Files.createFile(backups.resolve("a.jsonl.gz")), FileTime.fromMillis(4_000));
        Files.setLastModifiedTime(Files.createFile(backups.resolve("b.jsonl.gz")), FileTime.fromMillis(2_000));
        Files.createFile(backups.resolve("failed"));
        assertThat(get("/metrics").body())
                .containsPattern("backup_timestamp.*} 4.0")
                .containsPattern("backup_failed.*} 1.0");
    }

    @Test
    void port_inUse_isNamed() {
        assertThatThrownBy(() -> new MonitoringServer("127.0.0.1", port)).hasMessageStartingWith("--http-port " + port);
    }

    private List<String> passed() {
        return Stream.of("live", "serving", "recovered", "ready")
                .filter(name -> get("/health/" + name).status() == 200)
                .toList();
    }

    private HttpProbe get(String path) {
        return HttpProbe.get("127.0.0.1:" + port, path);
    }
}

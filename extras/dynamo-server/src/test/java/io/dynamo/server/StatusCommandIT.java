package io.dynamo.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.DynamoConfig;
import io.dynamo.proto.ClusterStatus;
import io.dynamo.server.CommandLineCluster.Run;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Runs {@code status} and {@code wait-ready} in this JVM. */
@Timeout(120)
class StatusCommandIT {

    private static Run dynamo(String line) {
        return CommandLineCluster.dynamo(line, new ByteArrayOutputStream());
    }

    @Test
    void healthyCluster_isReady_andHasNoProblem() {
        try (CommandLineCluster cluster = CommandLineCluster.open(1, DynamoConfig.empty())) {
            assertThat(cluster.run("wait-ready").exitCode()).isZero();

            Run text = cluster.run("status");
            JsonNode json =
                    JsonMapper.shared().readTree(cluster.run("status --json").out());

            assertThat(text.exitCode()).isZero();
            assertThat(text.out())
                    .startsWith("OK ")
                    .contains("N is 3, but the cluster has 1 member.")
                    .containsPattern("ZONE +ENTRIES +DISK")
                    .containsPattern("\na +up +" + cluster.seed() + " +- +0 ");
            assertThat(json.at("/nodes/0").propertyNames())
                    .as("RocksDB counts overwrites too, so the figure is not a number of keys")
                    .contains("entries")
                    .doesNotContain("keys");
            assertThat(json.at("/healthy").booleanValue()).isTrue();
            assertThat(json.at("/membership/members/0/address").stringValue()).isEqualTo(cluster.seed());
        }
    }

    @Test
    void status_thatCannotBeWritten_fails() throws IOException {
        OutputStream closed = OutputStream.nullOutputStream();
        closed.close();
        try (CommandLineCluster cluster = CommandLineCluster.open(1, DynamoConfig.empty())) {
            for (String format : List.of("--json", "--json=false")) {
                StringWriter err = new StringWriter();

                int exitCode = Main.commandLine(InputStream.nullInputStream(), closed)
                        .setErr(new PrintWriter(err))
                        .execute("--connect", cluster.seed(), "status", format);

                assertThat(exitCode).as(format).isEqualTo(1);
                assertThat(err.toString()).contains("Stream closed");
            }
        }
    }

    @Test
    void members_areGroupedByZone() {
        ClusterStatus.Builder status = ClusterStatus.newBuilder();
        for (String id : List.of("a", "b", "c")) {
            status.putStates(id, "up")
                    .getMembershipBuilder()
                    .addMembersBuilder()
                    .setId(id)
                    .setZone(id.equals("b") ? "eu" : "us");
        }
        StringWriter out = new StringWriter();

        StatusCommand.print(status.build(), new PrintWriter(out));

        assertThat(out.toString()).containsPattern("b .* eu .*\\Ra .* us .*\\Rc .* us ");
    }

    @Test
    void waitReady_timeoutWithoutAUnit_isRefused() {
        Run run = dynamo("wait-ready --timeout 600");

        assertThat(run.exitCode()).isEqualTo(2);
        assertThat(run.err()).contains("--timeout 600; allowed: a time such as 90s");
    }

    @Test
    @Tag("deep")
    void memberDown_isAProblem_andWaitReadyWaitsForIt_evenIfItIsTheOneAsked() throws Exception {
        try (CommandLineCluster cluster = CommandLineCluster.open(3, DynamoConfig.empty())) {
            assertThat(cluster.run("wait-ready").exitCode()).isZero();
            cluster.nodes().kill("c");
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> cluster.run("status").out().contains("c is down"));

            Run status = cluster.run("status");
            assertThat(status.exitCode()).isEqualTo(1);
            assertThat(status.out())
                    .contains(
                            "`dynamo.node.id=\"c\"`",
                            "`dynamo.cluster.seeds=\"" + cluster.seed(),
                            "16 partitions have 2 of 3 copies.")
                    .doesNotContain("remove c")
                    .containsPattern("\nc +down +\\S+ +- +\\? +\\? ");
            Run impatient = cluster.run("wait-ready --timeout 100ms");
            assertThat(impatient.exitCode()).isEqualTo(1);
            assertThat(impatient.err()).contains("not ready after 100ms: no ");

            String c =
                    cluster.nodes().node("a").admin().members().members().get(2).address();
            StringWriter err = new StringWriter();
            CompletableFuture<Integer> waiting = CompletableFuture.supplyAsync(
                    () -> Main.commandLine(InputStream.nullInputStream(), OutputStream.nullOutputStream())
                            .setErr(new PrintWriter(err))
                            .execute("--connect", c, "wait-ready"),
                    task -> new Thread(task).start());
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> err.toString().contains("waiting: no seed has answered"));
            cluster.nodes().restart("c");

            assertThat(waiting.get()).isZero();
            assertThat(cluster.run("status").exitCode()).isZero();
        }
    }
}

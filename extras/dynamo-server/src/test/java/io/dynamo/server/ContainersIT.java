package io.dynamo.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.testsupport.ContinuousIntegration;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.Container.ExecResult;

/**
 * Tests the image with the settings of the Kubernetes manifest. Five nodes join, leave, are killed, paused, cut off and
 * upgraded, while clients write through all of them. After each step, every node finds every acknowledged write. So does
 * a new node that gets the backup.
 */
@Timeout(600)
@Tag("nightly")
class ContainersIT {

    private static final String A = "dynamo-0";
    private static final String B = "dynamo-1";
    private static final String C = "dynamo-2";
    private static final String D = "dynamo-3";
    private static final String E = "dynamo-4";
    private static final String F = "dynamo-5";

    @BeforeAll
    static void requireEngine() {
        if (!DockerClientFactory.instance().isDockerAvailable()) {
            ContinuousIntegration.skip("ContainersIT needs a container engine; .ci/run starts one");
        }
    }

    @Test
    void fiveNodes_changedKilledAndCutOff_loseNothing() throws Exception {
        try (Containers cluster = new Containers();
                CartLoad adds = new CartLoad(cluster, "containers", Duration.ofMillis(200))) {
            cluster.start(A, B, C);
            List.of(A, B, C).forEach(adds::through);
            cluster.start(D, E);
            List.of(D, E).forEach(adds::through);
            adds.awaitMoreThrough(E);
            adds.awaitNothingIsLost("three found the cluster, and two join");

            adds.stopThrough(E);
            cluster.leave(E);
            cluster.start(F);
            adds.through(F);
            adds.awaitNothingIsLost("one leaves, another one joins");

            cluster.kill(B);
            adds.awaitMoreThrough(A, C);
            cluster.start(B);
            adds.awaitNothingIsLost("one is killed, and returns");

            cluster.pause(C);
            adds.awaitMoreThrough(A, B);
            cluster.resume(C);
            adds.awaitNothingIsLost("one stands still");

            // The nodes change networks one by one, so each is briefly alone and refuses requests.
            cluster.cutOff(D, F);
            adds.awaitMoreThrough(A, D);
            cluster.reconnect(D, F);
            adds.awaitNothingIsLost("two are cut off, and both sides write");

            cluster.makeNewerImage();
            for (String id : List.copyOf(cluster.running()).subList(0, 5)) {
                cluster.stop(id);
                cluster.start(id);
            }
            adds.awaitNothingIsLost("nodes get a newer image, one by one");

            adds.stop();
            restoreAfterLosingAllNodes(cluster);
            adds.assertNothingIsLost();
        }
    }

    private static void restoreAfterLosingAllNodes(Containers cluster) throws IOException, InterruptedException {
        Containers.BackupJob job = cluster.new BackupJob();
        List<String> old = job.shell("touch $(seq -f dynamo-200%g.jsonl.gz 7); ls");

        assertThat(job.run()).returns(0, ExecResult::getExitCode);
        List<String> kept = job.shell("ls -A");
        assertThat(kept).hasSize(7).containsAll(old.subList(1, 7)).doesNotContain(old.get(0));

        List.copyOf(cluster.running()).forEach(cluster::kill);
        assertThat(job.run("DYNAMO_CLIENT_CONNECT_TIMEOUT=100ms")).doesNotReturn(0, ExecResult::getExitCode);
        assertThat(job.shell("ls -A"))
                .as("after a job that failed")
                .hasSize(8)
                .containsAll(kept)
                .contains("failed");

        cluster.startAlone("dynamo-6");
        job.shell("dynamo restore " + kept.get(6));
    }
}

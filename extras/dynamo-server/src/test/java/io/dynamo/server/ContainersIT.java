package io.dynamo.server;

import io.dynamo.testkit.ContinuousIntegration;
import io.dynamo.testkit.Tier;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.testcontainers.DockerClientFactory;

/**
 * Tests five nodes in containers. They join, leave, are killed, paused, cut off and upgraded, while clients write
 * through all of them. After each step, every node finds every acknowledged write.
 */
@Timeout(600)
@Tag("deep")
@Tag("nightly")
class ContainersIT {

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
            cluster.start("a");
            adds.through("a");
            cluster.start("b", "c", "d", "e");
            List.of("b", "c", "d", "e").forEach(adds::through);
            adds.awaitMoreThrough("e");
            adds.awaitNothingIsLost("four nodes join the first");

            adds.stopThrough("e");
            cluster.leave("e");
            cluster.start("f");
            adds.through("f");
            adds.awaitNothingIsLost("one leaves, another one joins");

            cluster.kill("b");
            adds.awaitMoreThrough("a", "c");
            cluster.start("b");
            adds.awaitNothingIsLost("one is killed, and returns");

            cluster.pause("c");
            adds.awaitMoreThrough("a", "b");
            cluster.resume("c");
            adds.awaitNothingIsLost("one stands still");

            // The nodes change networks one by one, so each is briefly alone and refuses requests.
            cluster.cutOff("d", "f");
            adds.awaitMoreThrough("a", "d");
            cluster.reconnect("d", "f");
            adds.awaitNothingIsLost("two are cut off, and both sides write");

            cluster.makeNewerImage();
            for (String id : List.copyOf(cluster.running()).subList(0, Tier.size(1, 5))) {
                cluster.stop(id);
                cluster.start(id);
            }
            adds.awaitNothingIsLost("nodes get a newer image, one by one");
        }
    }
}

package io.dynamo.tests.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Context;
import io.dynamo.spi.KeySpace;
import io.dynamo.tests.scripted.TestCluster;
import io.dynamo.tests.scripted.TestEngine;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class RejectedWriteIdTest {
    @Test
    void idOfAFailedPut_thatTheDiskRejects_isStoredAfterTheNextCommit() {
        try (TestCluster cluster = TestCluster.of(2, "cluster.partitions", "2")) {
            TestEngine engine = cluster.engine("a");
            cluster.engine("b").holdsWrites = true;
            var put = cluster.text("a").async().put("k", "v", Context.none()).toCompletableFuture();
            cluster.time.run(Duration.ofMillis(100));
            engine.rejectsAsOverload = true;
            cluster.time.runUntil(put::isDone, Duration.ofSeconds(10));
            cluster.time.run(Duration.ofMillis(10));
            assertThat(put).isCompletedExceptionally();
            assertThat(engine.entries(KeySpace.WRITE_IDS)).isEmpty();

            engine.rejectsAsOverload = false;
            cluster.engine("b").releaseWrites();
            cluster.time.run(Duration.ofSeconds(2));
            cluster.text("a").put("k", "other", Context.none());
            cluster.time.run(Duration.ofMillis(10));

            assertThat(engine.entries(KeySpace.WRITE_IDS)).hasSize(1);
        }
    }
}

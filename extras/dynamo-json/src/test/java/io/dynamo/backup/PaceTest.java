package io.dynamo.backup;

import static io.dynamo.testkit.ChildProcess.patiently;

import io.dynamo.api.LocalCluster;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that a job learns whether it has the cluster to itself. */
class PaceTest {

    @Test
    @Tag("deep")
    void cluster_isSharedOnlyWhileOthersSendRequests() {
        try (LocalCluster cluster = Contents.cluster(2)) {
            Pace pace = new Pace(cluster.node("a"), Duration.ZERO, false);
            Callable<Boolean> isShared = () -> {
                pace.advance();
                return pace.isShared();
            };
            patiently("an idle cluster").until(isShared, shared -> !shared);

            AtomicBoolean isOver = new AtomicBoolean();
            CompletableFuture<Void> others = CompletableFuture.runAsync(
                    () -> {
                        while (!isOver.get()) {
                            Contents.store(cluster.node("b"), "carts").get("key");
                        }
                    },
                    task -> new Thread(task).start());
            patiently("the others").until(isShared);
            isOver.set(true);
            others.join();
        }
    }
}

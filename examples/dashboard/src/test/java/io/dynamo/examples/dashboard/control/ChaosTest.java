package io.dynamo.examples.dashboard.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.dashboard.backend.ClusterBackend;
import io.dynamo.dashboard.backend.NodeIds;
import io.dynamo.dashboard.model.ClusterWatch;
import io.dynamo.dashboard.model.EventLog;
import io.dynamo.dashboard.model.EventReceiver;
import io.dynamo.dashboard.model.Journal;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** All nodes are always down here, so that each repair revives one. */
class ChaosTest {

    private final List<String> revived = new CopyOnWriteArrayList<>();
    private Runnable revival = () -> {};
    private final ClusterFaults faults = new ClusterFaults();
    private final DemoCluster backend = (DemoCluster) Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {DemoCluster.class},
            (self, method, args) -> switch (method.getName()) {
                case "ids" -> List.of("a", "b", "c", "d", "e");
                case "node", "nextId" -> Optional.empty();
                case "running" -> List.of();
                case "isPaused", "isElsewhere" -> false;
                case "faults" -> faults;
                case "description" -> new ClusterBackend.Description("", "", true);
                case "revive" -> {
                    revived.add((String) args[0]);
                    revival.run();
                    yield null;
                }
                default -> null;
            });
    private final Journal journal = new Journal(0);
    private final ClusterWatch watch =
            new ClusterWatch(backend, journal, EventReceiver.Parts.create(journal, NodeIds.PAPER), "data");
    private final Chaos chaos = new Chaos(backend, new FaultInjector(backend, watch, new EventLog(journal)));

    @AfterEach
    void close() {
        chaos.close();
        watch.close();
        faults.close();
    }

    @Test
    void failedRepair_isRetried() {
        revival = () -> {
            throw new IllegalStateException("no memory");
        };

        while (revived.size() < 2) {
            chaos.next();
        }

        assertThat(revived.get(1)).isEqualTo(revived.get(0));
    }

    /** A node may need many seconds to start. */
    @Test
    void stop_doesNotWaitForARepair() throws Exception {
        CountDownLatch isRepairing = new CountDownLatch(1);
        CountDownLatch isStopped = new CountDownLatch(1);
        revival = () -> {
            isRepairing.countDown();
            await(isStopped);
        };
        CompletableFuture<Void> timer = CompletableFuture.runAsync(() -> {
            while (revived.isEmpty()) {
                chaos.next();
            }
        });
        await(isRepairing);

        Thread stopping = new Thread(chaos::stop);
        stopping.start();
        stopping.join(TimeUnit.SECONDS.toMillis(30));

        boolean isWaiting = stopping.isAlive();
        isStopped.countDown();
        assertThat(isWaiting).isFalse();
        timer.get(30, TimeUnit.SECONDS);
    }

    private static void await(CountDownLatch latch) {
        try {
            assertThat(latch.await(60, TimeUnit.SECONDS)).isTrue();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}

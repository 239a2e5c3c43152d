package io.dynamo.examples.dashboard.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dynamo.dashboard.backend.ClusterBackend;
import io.dynamo.dashboard.backend.NodeIds;
import io.dynamo.dashboard.model.ClusterWatch;
import io.dynamo.dashboard.model.EventReceiver;
import io.dynamo.dashboard.model.Journal;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class WorkloadTest {

    /** A killed node is listed as serving until it has stopped, which takes a while on a busy machine. */
    @Test
    void write_whileOneNodeIsStopping_isRetriedOnAnother() {
        DemoNode healthy = fake(DemoNode.class, method -> method.equals("put") ? null : unavailable());
        DemoNode stopping = fake(DemoNode.class, method -> unavailable());
        DemoCluster backend = fake(DemoCluster.class, method -> switch (method) {
            case "serving" -> List.of(healthy, stopping);
            case "ids", "running" -> List.of();
            case "nextId" -> Optional.empty();
            case "description" -> new ClusterBackend.Description("", "", true);
            default -> null;
        });
        Journal journal = new Journal(0);
        var parts = EventReceiver.Parts.create(journal, NodeIds.PAPER);

        try (ClusterWatch watch = new ClusterWatch(backend, journal, parts, "data");
                Workload workload = new Workload(backend, watch, journal, () -> false, keys -> {})) {
            workload.start(1_000);
            await().until(() -> workload.progress().acknowledged() >= 100);

            assertThat(workload.progress().refused()).isZero();
        }
    }

    private static Object unavailable() {
        throw ClusterBackend.noNodeRunning();
    }

    private static <T> T fake(Class<T> type, Function<String, Object> answers) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (self, method, args) -> answers.apply(method.getName())));
    }
}

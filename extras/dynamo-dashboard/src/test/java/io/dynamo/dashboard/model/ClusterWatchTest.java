package io.dynamo.dashboard.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.inspect.NodeEvent;
import io.dynamo.dashboard.backend.ClusterBackend;
import io.dynamo.dashboard.backend.NodeAccess;
import io.dynamo.dashboard.backend.NodeIds;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class ClusterWatchTest {
    @Test
    void pollState_whileARemovalEnds_doesNotShowItFinishedBesideTheRemovedNode() {
        Backend backend = new Backend();
        Journal journal = new Journal(0);
        var parts = EventReceiver.Parts.create(journal, NodeIds.PAPER);
        try (ClusterWatch watch = new ClusterWatch(backend, journal, parts, "data")) {
            watch.beginChange("B is leaving");
            ClusterOverview state;
            // Keeps the timer's poll from taking the action.
            synchronized (watch) {
                backend.duringPoll.set(() -> {
                    backend.ids = List.of("a");
                    watch.endChange("B has left");
                });
                state = watch.pollState();
            }

            assertThat(state.nodes()).hasSize(2);
            assertThat(state.members().change()).isEqualTo("B is leaving");
            assertThat(watch.pollState().members().change()).isEmpty();
        }
    }

    /** Two nodes that are down. */
    private static final class Backend implements ClusterBackend {
        final AtomicReference<Runnable> duringPoll = new AtomicReference<>(() -> {});
        volatile List<String> ids = List.of("a", "b");

        @Override
        public boolean isPaused(String id) {
            duringPoll.getAndSet(() -> {}).run();
            return false;
        }

        @Override
        public Description description() {
            return new Description("", "", true);
        }

        @Override
        public List<String> ids() {
            return ids;
        }

        @Override
        public Optional<NodeAccess> node(String id) {
            return Optional.empty();
        }

        @Override
        public Set<String> leaving() {
            return Set.of();
        }

        @Override
        public void listen(Consumer<NodeEvent> listener) {}

        @Override
        public void watch(String key) {}

        @Override
        public void close() {}
    }
}

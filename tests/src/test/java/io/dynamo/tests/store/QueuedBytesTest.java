package io.dynamo.tests.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.AsyncStore;
import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.Outcome;
import io.dynamo.api.OverloadedException;
import io.dynamo.api.Reconciler;
import io.dynamo.json.Records;
import io.dynamo.tests.scripted.TestCluster;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The values of asynchronous writes are limited in bytes. */
class QueuedBytesTest {
    // The codec returns this array for every value, so that filling the limit costs no memory.
    private static final byte[] LARGE = new byte[500_000];
    private static final long FITTING = Runtime.getRuntime().maxMemory() / 16 / LARGE.length;
    private static final Codec<String> INFLATING = Codec.of(text -> LARGE, bytes -> "large");

    record Note(String text) {}

    private static AsyncStore<String> files(TestCluster cluster) {
        return cluster.node("a")
                .store("files", INFLATING, Reconciler.siblings())
                .async();
    }

    @ParameterizedTest
    @ValueSource(strings = {"put", "put with context", "update", "record"})
    void write_beyondTheLimit_isRefused_untilTheOthersHaveEnded(String kind) {
        try (TestCluster cluster = TestCluster.of(1, "limits.in-flight", "100000")) {
            AsyncStore<String> files = files(cluster);
            var notes = Records.open(cluster.node("a"), "notes", new Note("")).async();
            cluster.engine("a").holdsWrites = true;
            for (int i = 0; i < FITTING; i++) {
                assertThat(files.put("hot", "v").toCompletableFuture()).isNotDone();
            }

            CompletableFuture<?> excess = (switch (kind) {
                        case "put" -> files.put("k", "v");
                        case "put with context" -> files.put("k", "v", Context.none());
                        case "update" -> files.update("k", old -> Optional.of("v"));
                        default -> notes.put("k", new Note("x".repeat(LARGE.length)));
                    })
                    .toCompletableFuture();
            if (kind.equals("update")) {
                cluster.time.run(Duration.ofMillis(10));
            }

            assertThatThrownBy(() -> excess.getNow(null))
                    .hasMessageContaining("1/16 of the heap")
                    .cause()
                    .isInstanceOfSatisfying(
                            OverloadedException.class,
                            refusal -> assertThat(refusal.outcome()).isEqualTo(Outcome.NOT_APPLIED));
            assertThat(cluster.node("a").stats().shed()).isPositive();
            cluster.time.run(Duration.ofSeconds(10));
            assertThat(files.put("later", "v").toCompletableFuture()).isNotDone();
        }
    }

    @Test
    void putAll_takesFewerEntries_ifTheyAreLarge() {
        // Too large to be stored, but the call learns that only after it has filled its window.
        byte[] huge = new byte[(int) (Runtime.getRuntime().maxMemory() / 256)];
        try (TestCluster cluster = TestCluster.of(3)) {
            AtomicInteger taken = new AtomicInteger();
            var store = cluster.node("a").store("files", Codec.of(text -> huge, bytes -> ""), Reconciler.siblings());
            cluster.network.lose(message -> true);

            var unused = store.async().putAll(Stream.generate(() -> Map.entry("k" + taken.incrementAndGet(), "v")));
            cluster.time.run(Duration.ofMillis(10));

            assertThat(taken.get()).isBetween(1, 9);
        }
    }
}

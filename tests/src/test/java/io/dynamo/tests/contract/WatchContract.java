package io.dynamo.tests.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.ValueException;
import io.dynamo.api.Watch;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The part of {@link StoreContract} that concerns watches. */
abstract class WatchContract extends ScanContract {
    private static <T> T next(BlockingQueue<T> calls) throws InterruptedException {
        return calls.poll(30, TimeUnit.SECONDS);
    }

    @Test
    void watch_getsTheCurrentValue_thenSiblingsDeletesAndExpiry() throws Exception {
        Store<String> other = elsewhere().store("watched", Codec.utf8(), Reconciler.siblings());
        BlockingQueue<List<String>> calls = new LinkedBlockingQueue<>();
        other.put("k", "one");

        try (Watch watch = texts("watched").watch("k", read -> calls.add(read.siblings()))) {
            assertThat(calls.poll()).containsExactly("one");
            other.put("k", "two", Context.none());
            assertThat(next(calls)).containsExactlyInAnyOrder("one", "two");
            other.delete("k");
            assertThat(next(calls)).isEmpty();
            other.put("k", "again");
            assertThat(next(calls)).containsExactly("again");

            other.put("k", "brief", Option.expiresAfter(Duration.ofMillis(100)));
            List<String> first = next(calls);
            assertThat(first.contains("brief") ? next(calls) : first).isEmpty();
            assertThat(watch.problem()).isEmpty();
        }
    }

    @Test
    void watch_whoseListenerUsesTheStoreAndThrows_continues() {
        Store<String> store = texts("watched");
        CompletableFuture<String> last = new CompletableFuture<>();

        try (Watch watch = store.watch("echo", read -> {
            String value = read.value().orElse("");
            if (value.length() < 2) {
                store.put("echo", value + "x", read.context());
                throw new AssertionError("thrown by the test's listener");
            }
            last.complete(value);
        })) {
            assertThat(last).succeedsWithin(Duration.ofSeconds(30)).isEqualTo("xx");
            assertThat(watch.problem()).isEmpty();
        }
    }

    @Test
    void watch_whoseFirstReadFails_throws() {
        Store<String> store = dynamo.store(
                "unwatchable", codec(Codec.utf8()::encode, new IllegalStateException()), Reconciler.siblings());
        store.put("k", "v");

        assertThatThrownBy(() -> store.watch("k", read -> {})).isInstanceOf(ValueException.class);
        assertThatThrownBy(() -> store.watch("", read -> {})).hasMessageContaining("is empty");
        assertRefused("w", () -> store.watch("k", read -> {}, Option.w(1)));
    }
}

package io.dynamo.tests.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.Watch;
import io.dynamo.tests.repository.PatientNodes;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Listeners of watches on real threads. */
class WatchListenerTest {
    private static final Duration SOON = Duration.ofSeconds(30);

    private final DynamoNode node = PatientNodes.open(DynamoConfig.empty());
    private final Store<String> store = node.store("notes", Codec.utf8(), Reconciler.siblings());
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    @AfterEach
    void close() {
        released.complete(null);
        node.close();
    }

    private void block(int listeners, int atLeast) throws InterruptedException {
        CountDownLatch blocked = new CountDownLatch(atLeast);
        for (int i = 0; i < listeners; i++) {
            store.watch(
                    "blocking",
                    read -> read.value().ifPresent(value -> {
                        blocked.countDown();
                        released.join();
                    }));
        }
        store.put("blocking", "v");
        assertThat(blocked.await(1, TimeUnit.MINUTES)).isTrue();
    }

    @Test
    void groupListener_thatIsBusy_getsTheDeleteOfItsKeyAfterwards() throws InterruptedException {
        BlockingQueue<String> calls = new LinkedBlockingQueue<>();
        store.watchGroup("{g}", (key, read) -> {
            calls.add(key + read.siblings());
            released.join();
        });
        store.put("{g}k", "v");
        assertThat(calls.poll(1, TimeUnit.MINUTES)).isEqualTo("{g}k[v]");
        CompletableFuture<String> deleted = new CompletableFuture<>();
        store.watchGroup("{g}", (key, read) -> read.value().ifPresentOrElse(value -> {}, () -> deleted.complete(key)));
        store.delete("{g}k");
        assertThat(deleted).succeedsWithin(SOON);
        assertThat(calls).isEmpty();

        released.complete(null);
        assertThat(calls.poll(1, TimeUnit.MINUTES)).isEqualTo("{g}k[]");
    }

    @Test
    void blockedListeners_doNotStopOtherWatches() throws InterruptedException {
        block(50, 50);
        CompletableFuture<String> seen = new CompletableFuture<>();
        store.watch("k", read -> read.value().ifPresent(seen::complete));
        store.put("k", "v");

        assertThat(seen).succeedsWithin(SOON);
    }

    @Test
    @Tag("nightly")
    void listenersThatBlockAllTheirThreads_doNotStopAsynchronousCalls() throws InterruptedException {
        block(2_100, 2_002);

        assertThat(store.async().get("k")).succeedsWithin(SOON);
    }

    @Test
    void listener_mayCloseItsWatchAndTheNode_whichOtherWatchesReport() {
        Watch other = store.watch("other", read -> {});
        CompletableFuture<Watch> own = new CompletableFuture<>();
        Watch watch = store.watch(
                "k",
                read -> read.value().ifPresent(value -> {
                    own.join().close();
                    node.close();
                    released.complete(null);
                }));
        store.put("k", "v");
        own.complete(watch);

        assertThat(released).succeedsWithin(SOON);
        assertThat(other.problem().orElseThrow()).hasMessageContaining("is closed");
        other.close();
    }

    @Test
    void blockedListener_delaysNoWatchOfItsKey_andThenGetsTheLatestValue() throws InterruptedException {
        BlockingQueue<String> slow = new LinkedBlockingQueue<>();
        BlockingQueue<String> quick = new LinkedBlockingQueue<>();
        store.watch(
                "k",
                read -> read.value().ifPresent(value -> {
                    slow.add(value);
                    released.join();
                }));
        store.watch("k", read -> quick.addAll(read.siblings()));
        for (String value : List.of("one", "two", "three")) {
            store.put("k", value);
            assertThat(quick.poll(1, TimeUnit.MINUTES)).isEqualTo(value);
        }
        released.complete(null);

        assertThat(slow.poll(1, TimeUnit.MINUTES)).isEqualTo("one");
        assertThat(slow.poll(1, TimeUnit.MINUTES)).isEqualTo("three");
    }
}

package io.dynamo.tests.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoException;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Option;
import io.dynamo.api.Outcome;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.json.Counters;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests blocking updates that share a write (ADR 0061), on real threads. */
class CoalescedWriteThreadsTest {
    private final LocalCluster cluster =
            DynamoNode.local(1, DynamoConfig.empty().with("request.timeout", "10s"));
    private final Store<String> text = cluster.node("a").store("notes", Codec.utf8(), Reconciler.siblings());
    private final CompletableFuture<Void> queued = new CompletableFuture<>();
    private final CompletableFuture<Void> entered = new CompletableFuture<>();
    private final CompletableFuture<Void> released = new CompletableFuture<>();
    private final List<Thread> threads = new ArrayList<>();

    @AfterEach
    void close() {
        queued.complete(null);
        released.complete(null);
        cluster.close();
    }

    /** Starts a thread whose update appends the name of the thread that runs the function, once all are queued. */
    private CompletableFuture<String> append(String name, Runnable inFunction, Option... options) {
        if (threads.isEmpty()) {
            text.async().update("k", old -> {
                queued.join();
                return old;
            });
        }
        UnaryOperator<Optional<String>> change = old -> {
            inFunction.run();
            return Optional.of(old.orElse("") + Thread.currentThread().getName());
        };
        var result = CompletableFuture.supplyAsync(
                () -> text.update("k", change, options).orElseThrow(), task -> threads.add(new Thread(task, name)));
        Thread thread = threads.get(threads.size() - 1);
        thread.start();
        Awaitility.await().pollInterval(Duration.ofMillis(1)).until(() -> thread.getState() == Thread.State.WAITING);
        return result;
    }

    private void block() {
        entered.complete(null);
        released.join();
    }

    private static DynamoException failure(CompletableFuture<?> call) {
        return (DynamoException) catchThrowable(call::join).getCause();
    }

    @Test
    void interruptsBeforeTheWrite_applyNothing_andTheOthersRunAgainOnTheirOwnThreads() {
        var a = append("a", () -> {});
        var b = append("b", () -> {});
        var c = append("c", () -> {});
        var d = append("d", this::block);
        queued.complete(null);
        entered.join();

        threads.get(1).interrupt();
        assertThat(failure(b).outcome()).isEqualTo(Outcome.UNKNOWN);
        threads.get(0).interrupt();
        assertThat(failure(a).outcome()).isEqualTo(Outcome.NOT_APPLIED);
        released.complete(null);

        assertThat(List.of(c.join(), d.join())).containsExactly("c", "cd");
        Option retry = Option.retryOf(failure(b).writeId().orElseThrow());
        assertThat(text.update("k", old -> old.map(value -> value + "b"), retry))
                .contains("cdb");
    }

    @Test
    @Tag("deep")
    void functionThatBlocks_failsNoEarlierUpdate_andCountsOnce() {
        var a = append("a", () -> {}, Option.timeout(Duration.ofSeconds(3)));
        var b = append("b", this::block);
        var c = append("c", () -> {});
        queued.complete(null);

        assertThat(a.join()).isEqualTo("a");
        released.complete(null);

        assertThat(List.of(b.join(), c.join())).containsExactly("ab", "abc");
        assertThat(text.get("k").value()).contains("abc");
    }

    @Test
    @Tag("nightly")
    void adds_underInterruptsAndShortTimeouts_countAsTheirOutcomesSay() {
        Counters likes = Counters.open(cluster.node("a"), "likes");
        var counts = IntStream.range(0, 16)
                .mapToObj(thread -> CompletableFuture.supplyAsync(
                        () -> IntStream.range(0, 1_000)
                                .filter(i -> isAdded(likes, i % 5 == 0 ? 1 + i % 7 : 10_000))
                                .count(),
                        task -> threads.add(new Thread(task))))
                .toList();
        threads.forEach(Thread::start);
        Random random = new Random(1);
        while (!counts.stream().allMatch(CompletableFuture::isDone)) {
            threads.get(random.nextInt(threads.size())).interrupt();
            likes.add("k", 0);
        }

        assertThat(likes.get("k"))
                .isPositive()
                .isEqualTo(counts.stream().mapToLong(CompletableFuture::join).sum());
    }

    private static boolean isAdded(Counters likes, int timeoutMillis) {
        Option option = Option.timeout(Duration.ofMillis(timeoutMillis));
        for (int tries = 0; tries < 100; tries++) {
            try {
                likes.add("k", 1, option);
                return true;
            } catch (DynamoException e) {
                Thread.interrupted();
                if (e.outcome() == Outcome.NOT_APPLIED) {
                    return false;
                }
                option = Option.retryOf(e.writeId().orElseThrow());
            }
        }
        throw new AssertionError("the outcome stays unknown");
    }
}

package io.dynamo.tests.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.AsyncStore;
import io.dynamo.api.Context;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Option;
import io.dynamo.api.OverloadedException;
import io.dynamo.api.QuorumException;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.internal.runtime.CallbackThreads;
import io.dynamo.tests.repository.PatientNodes;
import io.dynamo.tests.scripted.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Callbacks may block without stopping other operations. */
class CallbackTest {

    private static Store<String> store(LocalCluster cluster) {
        Store<String> store = cluster.node("a").store("notes", TestCluster.TEXT, Reconciler.siblings());
        store.put("user", "order", Context.none());
        store.put("order", "book", Context.none());
        return store;
    }

    private static CompletableFuture<String> orderOf(AsyncStore<String> store) {
        return store.get("user")
                .thenApply(user -> store.get(user.value().orElseThrow())
                        .toCompletableFuture()
                        .join()
                        .value()
                        .orElseThrow())
                .toCompletableFuture();
    }

    @Test
    void callbacks_getTheExceptionOfTheBlockingCall() {
        try (LocalCluster cluster = PatientNodes.local(3)) {
            Store<String> store = store(cluster);
            cluster.kill("b");
            cluster.kill("c");

            assertThat(store.async()
                            .get("user")
                            .handle((read, failure) -> failure)
                            .toCompletableFuture()
                            .join())
                    .isInstanceOf(QuorumException.class);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {20, 500})
    void callbacks_thatJoinAnotherOperation_allComplete(int callbacks) {
        try (LocalCluster cluster = PatientNodes.local(1)) {
            Store<String> store = store(cluster);
            List<CompletableFuture<String>> all = new ArrayList<>();
            for (int i = 0; i < callbacks; i++) {
                all.add(orderOf(store.async()));
            }

            for (CompletableFuture<String> one : all) {
                assertThat(one.orTimeout(1, TimeUnit.MINUTES).join()).isEqualTo("book");
            }
        }
    }

    @Test
    @Tag("deep")
    void moreWaitingCallbacksThanThreads_failWithAdvice_andNoneHangs() {
        try (LocalCluster cluster = PatientNodes.local(1)) {
            Store<String> store = store(cluster);
            List<CompletableFuture<String>> all = new ArrayList<>();
            for (int i = 0; i < 2 * CallbackThreads.EXTRA_MAX; i++) {
                all.add(orderOf(store.async()));
            }

            for (CompletableFuture<String> one : all) {
                try {
                    assertThat(one.orTimeout(1, TimeUnit.MINUTES).join()).isEqualTo("book");
                } catch (CompletionException e) {
                    assertThat(e).hasRootCauseInstanceOf(OverloadedException.class);
                    assertThat(e).hasStackTraceContaining("use thenCompose in callbacks");
                }
            }
            assertThat(orderOf(store.async()).orTimeout(1, TimeUnit.MINUTES).join())
                    .isEqualTo("book");
        }
    }

    @Test
    void slowUpdateFunctions_blockNoOtherOperation() {
        try (LocalCluster cluster = PatientNodes.local(1)) {
            Store<String> store = store(cluster);
            CountDownLatch end = new CountDownLatch(1);
            List<CompletableFuture<Optional<String>>> slow = new ArrayList<>();
            for (int i = 0; i < 50; i++) {
                slow.add(store.async()
                        .update("slow" + i, old -> {
                            try {
                                end.await();
                            } catch (InterruptedException e) {
                                throw new IllegalStateException(e);
                            }
                            return Optional.of("done");
                        })
                        .toCompletableFuture());
            }

            assertThat(orderOf(store.async()).orTimeout(1, TimeUnit.MINUTES).join())
                    .isEqualTo("book");
            assertThat(slow).noneMatch(CompletableFuture::isDone);
            end.countDown();
            slow.forEach(
                    one -> assertThat(one.orTimeout(1, TimeUnit.MINUTES).join()).contains("done"));
        }
    }

    @Test
    void updateFunctions_thatJoinAPut_allCompleteOnANewNode() {
        try (LocalCluster cluster = PatientNodes.local(1)) {
            AsyncStore<String> store = store(cluster).async();
            CompletableFuture<Void> allStarted = new CompletableFuture<>();
            List<CompletableFuture<Optional<String>>> all = new ArrayList<>();
            for (int i = 0; i < 50; i++) {
                String audit = "audit" + i;
                all.add(store.update("k" + i, old -> {
                            allStarted.join();
                            store.put(audit, "changed", Option.timeout(Duration.ofSeconds(10)))
                                    .toCompletableFuture()
                                    .join();
                            return Optional.of("done");
                        })
                        .toCompletableFuture());
            }
            allStarted.complete(null);

            all.forEach(one -> assertThat(one.join()).contains("done"));
        }
    }

    @Test
    void blockingCalls_workInCallbacks() {
        try (LocalCluster cluster = PatientNodes.local(1)) {
            Store<String> store = store(cluster);

            assertThat(store.async()
                            .update("copy", old -> store.get("order").value())
                            .toCompletableFuture()
                            .join())
                    .contains("book");
        }
    }

    @Test
    void updateOfTheSameKey_inItsOwnFunction_endsAfterTheTimeout() {
        try (LocalCluster cluster = PatientNodes.local(1)) {
            Store<String> store = store(cluster);

            assertThatThrownBy(() -> store.async()
                            .update(
                                    "k",
                                    old -> store.update(
                                            "k", same -> Optional.of("x"), Option.timeout(Duration.ofMillis(100))))
                            .toCompletableFuture()
                            .join())
                    .hasRootCauseInstanceOf(OverloadedException.class);
            assertThat(store.update("k", old -> Optional.of("y"))).contains("y");
        }
    }
}

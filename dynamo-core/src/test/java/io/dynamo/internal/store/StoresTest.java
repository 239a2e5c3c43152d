package io.dynamo.internal.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.Reconciler;
import io.dynamo.internal.operation.OperationLimit;
import io.dynamo.internal.runtime.SystemRuntime;
import io.dynamo.spi.internal.ByteStore;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class StoresTest {

    /** The two names have the same hash code, so they meet in any hash table. */
    @Test
    void open_whileAnotherStoreWaitsForANode_doesNotWait() {
        CompletableFuture<Void> asked = new CompletableFuture<>();
        CompletableFuture<Void> answered = new CompletableFuture<>();
        try (SystemRuntime runtime = new SystemRuntime("a")) {
            Stores stores = new Stores(
                    runtime, new OperationLimit(1, "limit", () -> {}), () -> 0, (text, e) -> {}, (name, mode) -> {
                        if (name.equals("Aa")) {
                            asked.complete(null);
                            answered.join();
                        }
                        return (ByteStore) Proxy.newProxyInstance(
                                getClass().getClassLoader(),
                                new Class<?>[] {ByteStore.class},
                                InvocationHandler::invokeDefault);
                    });
            CompletableFuture<?> slow = openOnANewThread(stores, "Aa");
            asked.join();

            assertThat(openOnANewThread(stores, "BB")).succeedsWithin(Duration.ofSeconds(20));
            assertThat(slow).isNotDone();
        } finally {
            answered.complete(null);
        }
    }

    private static CompletableFuture<?> openOnANewThread(Stores stores, String name) {
        return CompletableFuture.supplyAsync(
                () -> stores.open(name, Codec.utf8(), Reconciler.siblings()), task -> new Thread(task).start());
    }
}

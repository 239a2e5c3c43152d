package io.dynamo.tests.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.AsyncStore;
import io.dynamo.api.Dynamo;
import io.dynamo.api.LimitExceededException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The stores of a remote client keep the contract. */
@Tag("deep")
class ClientStoreIT extends StoreContract {

    @Override
    Dynamo open(GrpcCluster cluster) {
        return cluster.connect("30s");
    }

    @Test
    void valueFarAboveTheLimit_isRefusedByTheClient() {
        assertThatThrownBy(() -> texts("huge").put("k", "x".repeat(3 << 20)))
                .isInstanceOf(LimitExceededException.class)
                .hasMessage("the value of huge/k is too large to store; limits.value is 1048576 bytes");
    }

    @Test
    void update_thatMakesASharedValueTooLarge_failsAlone() {
        AsyncStore<String> store = texts("shared").async();
        CompletableFuture<Void> queued = new CompletableFuture<>();
        store.update("k", old -> queued.thenApply(all -> old).join());
        var calls = List.of("a", "x".repeat(1 << 20), "b").stream()
                .map(more -> store.update("k", old -> Optional.of(old.orElse("") + more))
                        .toCompletableFuture())
                .toList();
        queued.complete(null);

        assertThat(calls.get(0).join()).contains("a");
        assertThatThrownBy(calls.get(1)::join).hasCauseInstanceOf(LimitExceededException.class);
        assertThat(calls.get(2).join()).contains("ab");
    }
}

package io.dynamo.internal.operation;

import static io.dynamo.internal.operation.HeapReservation.BUDGET;
import static io.dynamo.internal.operation.HeapReservation.EXEMPT;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class HeapReservationTest {
    @Test
    void call_waitsOnlyWhileTheBudgetIsTaken_andNeverIfItIsSmall() {
        CompletableFuture<String> done = CompletableFuture.completedFuture("done");
        CompletableFuture<String> firstWrite = new CompletableFuture<>();
        var first = call(BUDGET / 2, firstWrite);
        assertThat(call(BUDGET / 4, done)).isCompleted();
        firstWrite.completeExceptionally(new IllegalStateException());
        assertThat(first).isCompletedExceptionally();

        CompletableFuture<String> hugeWrite = new CompletableFuture<>();
        var huge = call(3L * BUDGET, hugeWrite);
        var waiting = call(EXEMPT + 1, done);
        assertThat(call(EXEMPT, done)).isCompleted();
        assertThat(waiting).isNotDone();

        hugeWrite.complete("done");
        assertThat(huge).isCompleted();
        assertThat(waiting).succeedsWithin(Duration.ofMinutes(1));
    }

    private static CompletableFuture<String> call(long bytes, CompletableFuture<String> write) {
        return HeapReservation.run(heap -> {
                    heap.cover(bytes);
                    return write;
                })
                .toCompletableFuture();
    }
}

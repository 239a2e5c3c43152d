package io.dynamo.internal.runtime;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class TimedWaitsTest {
    private static final long LONG = MINUTES.toNanos(1);

    private final TimedWaits waits = new TimedWaits();

    @Test
    void wait_endsWithTheResultOrTheFailure() throws Exception {
        var later = CompletableFuture.delayedExecutor(20, MILLISECONDS);
        IllegalStateException failure = new IllegalStateException("mine");

        assertThat(waits.get(CompletableFuture.supplyAsync(() -> "x", later), LONG))
                .isEqualTo("x");
        CompletableFuture<String> failing = new CompletableFuture<>();
        later.execute(() -> failing.completeExceptionally(failure));
        assertThatThrownBy(() -> waits.get(failing, LONG))
                .isInstanceOf(ExecutionException.class)
                .hasCause(failure);
    }

    @Test
    void eachWaitThatLasts_timesOut_butNotEarly_andLeavesItsFutureAlone() {
        CompletableFuture<String> never = new CompletableFuture<>();
        long limitNanos = MILLISECONDS.toNanos(250);
        // The second wait needs a new sweep.
        for (int i = 0; i < 2; i++) {
            long startNanos = System.nanoTime();

            assertThatThrownBy(() -> waits.get(never, limitNanos)).isInstanceOf(TimeoutException.class);

            assertThat(System.nanoTime() - startNanos).isGreaterThanOrEqualTo(limitNanos);
        }
        assertThat(never).isNotDone();
    }

    @Test
    void interrupt_endsAWait() {
        Thread.currentThread().interrupt();

        assertThatThrownBy(() -> waits.get(new CompletableFuture<>(), LONG)).isInstanceOf(InterruptedException.class);
    }
}

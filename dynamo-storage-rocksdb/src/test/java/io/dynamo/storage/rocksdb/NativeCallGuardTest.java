package io.dynamo.storage.rocksdb;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class NativeCallGuardTest {

    @Test
    void close_waitsForRunningCalls_andRefusesNewOnes() throws Exception {
        NativeCallGuard nativeCallGuard = new NativeCallGuard();
        assertThat(nativeCallGuard.enter()).isTrue();
        CompletableFuture<Void> closed = new CompletableFuture<>();
        Thread closer = new Thread(() -> {
            nativeCallGuard.close();
            closed.complete(null);
        });
        closer.start();
        while (nativeCallGuard.enter()) {
            nativeCallGuard.exit();
            Thread.onSpinWait();
        }
        assertThat(closed).isNotDone();
        nativeCallGuard.exit();
        closed.get(30, SECONDS);
        assertThat(nativeCallGuard.enter()).isFalse();
    }

    @Test
    void close_returnsOnlyAfterTheLastCallHasEnded() throws Exception {
        ExecutorService pool = Executors.newFixedThreadPool(4);
        try {
            for (int round = 0; round < 200; round++) {
                NativeCallGuard nativeCallGuard = new NativeCallGuard();
                AtomicBoolean gone = new AtomicBoolean();
                List<Future<Boolean>> callers = new ArrayList<>();
                for (int i = 0; i < 4; i++) {
                    callers.add(pool.submit(() -> {
                        boolean safe = true;
                        while (nativeCallGuard.enter()) {
                            safe &= !gone.get();
                            nativeCallGuard.exit();
                        }
                        return safe;
                    }));
                }
                nativeCallGuard.close();
                gone.set(true);
                for (Future<Boolean> caller : callers) {
                    assertThat(caller.get(30, SECONDS)).isTrue();
                }
            }
        } finally {
            pool.shutdownNow();
        }
    }
}

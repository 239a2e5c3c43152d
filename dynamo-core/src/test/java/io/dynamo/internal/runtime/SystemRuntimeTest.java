package io.dynamo.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.security.Provider;
import java.security.SecureRandomSpi;
import java.security.Security;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.random.RandomGenerator;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

class SystemRuntimeTest {

    private static final ThreadLocal<String> TENANT = new InheritableThreadLocal<>();
    private static final long LONG = TimeUnit.MINUTES.toNanos(1);

    @Test
    void await_completedStage_returnsWhateverTheTimeout() throws InterruptedException, TimeoutException {
        try (SystemRuntime runtime = new SystemRuntime("a")) {
            assertThat(runtime.await(CompletableFuture.completedFuture("x"), 0)).isEqualTo("x");
            assertThatThrownBy(() ->
                            runtime.await(CompletableFuture.failedFuture(new IllegalArgumentException("mine")), 0))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessage("mine");
        }
    }

    @Test
    void random_eachLabel_hasItsOwnStream() {
        try (SystemRuntime runtime = new SystemRuntime("a")) {
            RandomGenerator one = runtime.random("one");
            RandomGenerator same = runtime.random("one");
            Set<Long> drawn = new HashSet<>();
            for (int i = 0; i < 1_000; i++) {
                drawn.add(one.nextLong());
                drawn.add(same.nextLong());
                assertThat(one.nextDouble()).isBetween(0.0, 1.0);
            }

            assertThat(drawn).hasSize(2_000);
        }
    }

    @Test
    void toTick_anyDelay_isNeverShorterAndEndsAtAWholeMillisecond() {
        long tick = TimeUnit.MILLISECONDS.toNanos(1);
        Random random = new Random(1);
        for (int i = 0; i < 10_000; i++) {
            long now = random.nextLong() >>> 1;
            long delay = 1 + (random.nextLong(TimeUnit.MINUTES.toNanos(1)) >>> random.nextInt(36));
            long until = SystemRuntime.roundUpToTick(now, delay);

            assertThat(until).isBetween(delay, delay + tick - 1);
            assertThat(Math.floorMod(now + until, tick)).isZero();
        }
        assertThat(SystemRuntime.roundUpToTick(1, 0)).isZero();
        assertThat(SystemRuntime.roundUpToTick(1, -5)).isEqualTo(-5);
        assertThat(SystemRuntime.roundUpToTick(Long.MAX_VALUE, 7)).isBetween(7L, 7 + tick);
        assertThat(SystemRuntime.roundUpToTick(1, Long.MAX_VALUE)).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void await_afterTheTimeout_reportsIt() {
        try (SystemRuntime runtime = new SystemRuntime("a")) {
            assertThatThrownBy(() -> runtime.await(new CompletableFuture<>(), TimeUnit.MILLISECONDS.toNanos(5)))
                    .isInstanceOf(TimeoutException.class);
        }
    }

    @Test
    void await_interrupted_keepsTheFlag() {
        try (SystemRuntime runtime = new SystemRuntime("a")) {
            Thread.currentThread().interrupt();

            assertThatThrownBy(() -> runtime.await(new CompletableFuture<>(), LONG))
                    .isInstanceOf(InterruptedException.class);
            assertThat(Thread.interrupted()).isTrue();
        }
    }

    @Test
    void await_onOwnThread_isRefusedEvenIfCompleted() {
        try (SystemRuntime runtime = new SystemRuntime("a")) {
            CompletableFuture<String> waited = CompletableFuture.supplyAsync(
                    () -> {
                        try {
                            return runtime.await(CompletableFuture.completedFuture("x"), LONG);
                        } catch (InterruptedException | TimeoutException e) {
                            throw new IllegalStateException(e);
                        }
                    },
                    runtime.answers());

            assertThatThrownBy(waited::join)
                    .cause()
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("dynamo-a-answer")
                    .hasMessageContaining("a thread of the application");
        }
    }

    @Test
    void callbacks_afterClose_stillRunTheLastOnes() {
        SystemRuntime runtime = new SystemRuntime("a");
        CompletableFuture<Void> first = new CompletableFuture<>();
        // A chain of callbacks: each submits the next one.
        CompletableFuture<String> last = first.thenApplyAsync(ignored -> "one", runtime.callbacks())
                .thenApplyAsync(one -> one + " two", runtime.callbacks());
        runtime.close();

        first.complete(null);

        assertThat(last.orTimeout(1, TimeUnit.MINUTES).join()).isEqualTo("one two");
    }

    @Test
    void threads_inheritNothing_fromTheCallerThatStartsThem() {
        TENANT.set("alice");
        try (SystemRuntime runtime = new SystemRuntime("a")) {
            List<Executor> executors = List.of(
                    runtime::execute,
                    runtime.answers(),
                    runtime.callbacks(),
                    runtime.listeners(),
                    task -> runtime.schedule(0, task),
                    task -> Threads.daemons("plain").newThread(task).start(),
                    task -> Threads.withoutInheritance(Thread::new)
                            .newThread(task)
                            .start());

            assertThat(executors)
                    .allSatisfy(executor -> assertThat(CompletableFuture.supplyAsync(TENANT::get, executor)
                                    .join())
                            .isNull());
        } finally {
            TENANT.remove();
        }
    }

    @Test
    void threads_startedByAStranger_haveTheClassLoaderOfTheCreator() {
        ClassLoader stranger = Thread.currentThread().getContextClassLoader();
        ClassLoader application = new ClassLoader(stranger) {};
        Thread.currentThread().setContextClassLoader(application);
        ThreadFactory netty = Threads.withoutInheritance(Thread::new);
        try (SystemRuntime runtime = new SystemRuntime("a")) {
            Thread.currentThread().setContextClassLoader(stranger);
            List<Executor> executors = List.of(
                    runtime::execute,
                    runtime::executeBlocking,
                    runtime.answers(),
                    runtime.callbacks(),
                    runtime.listeners(),
                    task -> netty.newThread(task).start());

            for (Executor executor : executors) {
                var loader = CompletableFuture.supplyAsync(
                        () -> Thread.currentThread().getContextClassLoader(), executor);
                assertThat(loader.join()).isSameAs(application);
            }
        }
    }

    @Test
    void random_inTwoProcessesThatResumeFromOneSnapshot_differs() {
        Security.insertProviderAt(new SnapshotProvider(), 1);
        try (SystemRuntime runtime = new SystemRuntime("a")) {
            RandomGenerator one = runtime.random("write-ids");
            RandomGenerator clone = runtime.random("write-ids");
            assertThat(one.nextLong()).isEqualTo(clone.nextLong());

            long second = runtime.wallMillis() / 1_000;
            Awaitility.await().until(() -> runtime.wallMillis() / 1_000 != second);

            assertThat(one.nextLong()).isNotEqualTo(clone.nextLong());
        } finally {
            Security.removeProvider("Snapshot");
        }
    }

    /** Provides sources whose first bytes, fetched before the snapshot, are all the same. */
    private static final class SnapshotProvider extends Provider {
        SnapshotProvider() {
            super("Snapshot", "1", "");
            putService(new Service(this, "SecureRandom", "Snapshot", "", null, null) {
                @Override
                public Object newInstance(Object parameter) {
                    return new SnapshotSource();
                }
            });
        }
    }

    private static final class SnapshotSource extends SecureRandomSpi {
        private static final Random FRESH = new Random(1);
        private Random source = new Random(0);

        @Override
        protected void engineNextBytes(byte[] bytes) {
            source.nextBytes(bytes);
            source = FRESH;
        }

        @Override
        protected void engineSetSeed(byte[] seed) {}

        @Override
        protected byte[] engineGenerateSeed(int length) {
            return new byte[length];
        }
    }
}

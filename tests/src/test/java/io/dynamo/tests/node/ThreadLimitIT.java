package io.dynamo.tests.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dynamo.api.Dynamo;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.client.DynamoClient;
import io.dynamo.json.Counters;
import io.dynamo.spi.PluginConfig;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.StorageException;
import io.dynamo.storage.rocksdb.RocksDbStorageProvider;
import io.dynamo.testsupport.ChildProcess;
import io.dynamo.testsupport.FreePorts;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs nodes and clients in a JVM that the system refuses further threads. The limit on processes does not apply to
 * root, so the JVM gets huge stacks, and a limit on its address space.
 */
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs prlimit")
class ThreadLimitIT {
    private static final long STACK_BYTES = 512 << 20;
    private static final Duration WAIT = Duration.ofSeconds(15);
    private static final int PORT = Integer.getInteger("port", 0);
    private static final String SEED = "127.0.0.1:" + PORT;
    private static final DynamoConfig GRPC = DynamoConfig.empty()
            .with("cluster.partitions", 8)
            .with("request.timeout", "10s")
            .with("transport.type", "grpc")
            .with("transport.grpc.port", PORT)
            .with("storage.engine", "memory");
    private static final DynamoConfig DISK =
            GRPC.with("storage.engine", "rocksdb").with("storage.rocksdb.path", "data");

    @Tag("nightly")
    @Test
    void running_atTheLimit_leavesNothingStuck(@TempDir Path directory) {
        run("update accept dial close rebuild", directory);
    }

    @Tag("nightly")
    @ParameterizedTest
    @ValueSource(strings = {"open", "connect"})
    void starting_withTooFewThreads_releasesWhatItTook(String steps, @TempDir Path directory) {
        run(steps, directory);
    }

    private static void run(String steps, Path directory) {
        // Otherwise, each new thread may also reserve address space for its own native allocations.
        List<String> command = new ArrayList<>(List.of("env", "MALLOC_ARENA_MAX=1"));
        command.addAll(ChildProcess.java(List.of(
                "-Xss" + STACK_BYTES,
                "-Dport=" + FreePorts.inARow(2),
                "-cp",
                System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                ThreadLimitIT.class.getName(),
                steps)));
        try (ChildProcess process = new ChildProcess(directory, command)) {
            assertThat(process.exitCode()).as(process::output).isZero();
        }
    }

    public static void main(String[] arguments) throws Exception {
        limitAddressSpace();
        for (String step : arguments[0].split(" ", -1)) {
            switch (step) {
                case "update" -> update();
                case "accept" -> acceptTheFirstClient();
                case "dial" -> dialAnotherNode();
                case "close" -> closeAndReopen();
                case "rebuild" -> rebuild();
                case "open" -> startWithEverMoreThreads(() -> DynamoNode.open(DISK), "dynamo-");
                case "connect" -> connect();
                default -> throw new IllegalArgumentException(step);
            }
            awaitEndOfThreads("dynamo-");
        }
    }

    private static void update() throws Exception {
        try (DynamoNode node = DynamoNode.open(GRPC);
                DynamoClient client = DynamoClient.connect(SEED)) {
            List<Counters> both = List.of(Counters.open(node, "local"), Counters.open(client, "remote"));
            try (AutoCloseable limit = useUpThreads(0)) {
                for (Counters counters : both) {
                    IntStream.range(0, 20)
                            .mapToObj(i -> counters.async().add("k", 1))
                            .toList()
                            .forEach(add -> assertThat(add).succeedsWithin(WAIT));
                    assertThat(counters.add("k", 1)).isEqualTo(21);
                }
            }
        }
    }

    private static void acceptTheFirstClient() throws Exception {
        try (DynamoNode node = DynamoNode.open(GRPC);
                AutoCloseable limit = useUpThreads(0);
                Socket client = new Socket("127.0.0.1", PORT)) {
            client.getOutputStream().write('P'); // the first byte of HTTP/2
            assertThat(client.getInputStream().read()).isNotNegative();
        }
    }

    private static void dialAnotherNode() throws Exception {
        try (LocalCluster cluster = DynamoNode.local(2, GRPC);
                DynamoClient client = DynamoClient.connect(SEED)) {
            awaitEndOfThreads("dynamo-client-lookup");
            try (AutoCloseable limit = useUpThreads(0)) {
                Counters counters = Counters.open(client, "counters");
                IntStream.range(0, 20).forEach(key -> counters.get("k" + key));
            }
            cluster.kill("a");
            await().atMost(WAIT).until(() -> client.health().node().equals("b"));
        }
    }

    private static void closeAndReopen() throws Exception {
        DynamoNode node = DynamoNode.open(DISK);
        try (AutoCloseable limit = useUpThreads(0)) {
            node.close();
        }
        DynamoNode.open(DISK).close();
    }

    private static void rebuild() throws Exception {
        PluginConfig config = new PluginConfig(
                "", DynamoConfig.empty().with("path", "damaged").settings());
        try (StorageEngine engine =
                new RocksDbStorageProvider().configure(config).open()) {
            StorageException failure;
            int spare = 0;
            do {
                CompletableFuture<StorageException> result = new CompletableFuture<>();
                try (AutoCloseable limit = useUpThreads(spare++)) {
                    engine.rebuild(sink -> {}, result::complete);
                    failure = result.get(WAIT.toSeconds(), TimeUnit.SECONDS);
                }
            } while (failure != null);
            assertThat(spare).isGreaterThan(1);
        }
    }

    private static void connect() throws Exception {
        try (DynamoNode node = DynamoNode.open(GRPC)) {
            DynamoConfig config =
                    DynamoConfig.empty().with("client.seeds", SEED).with("client.connect-timeout", "3s");
            startWithEverMoreThreads(() -> DynamoClient.connect(config), "dynamo-client");
        }
    }

    /** The last attempt succeeds only if the earlier ones have released the port and the data directory. */
    private static void startWithEverMoreThreads(Supplier<Dynamo> start, String threadPrefix) throws Exception {
        for (int spare = 0; ; spare++) {
            try (AutoCloseable limit = useUpThreads(spare)) {
                start.get().close();
                assertThat(spare).isPositive();
                return;
            } catch (RuntimeException | OutOfMemoryError e) {
                assertThat(spare).as("spare threads at %s", e).isLessThan(25);
                awaitEndOfThreads(threadPrefix);
            }
        }
    }

    private static void awaitEndOfThreads(String prefix) {
        await().pollInSameThread()
                .untilAsserted(() -> assertThat(Thread.getAllStackTraces().keySet())
                        .noneMatch(thread -> thread.getName().startsWith(prefix)));
    }

    /** Leaves room for 60 stacks, and half a stack for everything else. */
    private static void limitAddressSpace() throws IOException, InterruptedException {
        String status = Files.readString(Path.of("/proc/self/status"));
        long usedBytes = 1024 * Long.parseLong(status.replaceAll("(?s).*VmSize:\\s*(\\d+).*", "$1"));
        long limitBytes = usedBytes + 60 * STACK_BYTES + STACK_BYTES / 2;
        long pid = ProcessHandle.current().pid();
        Process prlimit = new ProcessBuilder("prlimit", "--pid=" + pid, "--as=" + limitBytes).start();
        assertThat(prlimit.waitFor()).isZero();
    }

    /** Occupies all threads but the spare ones, until the result is closed. */
    private static AutoCloseable useUpThreads(int spare) throws Exception {
        List<AutoCloseable> threads = new ArrayList<>();
        try {
            while (threads.size() < 100) {
                threads.add(occupyThread());
            }
            throw new AssertionError("the limit has no effect");
        } catch (OutOfMemoryError limitReached) {
            closeAll(threads.subList(0, spare));
            return () -> closeAll(threads);
        }
    }

    /** Closing waits until the native thread has ended: {@link Thread#join} returns while its stack is still in use. */
    private static AutoCloseable occupyThread() {
        CompletableFuture<Void> end = new CompletableFuture<>();
        FutureTask<Path> task = new FutureTask<>(() -> {
            end.join();
            return Path.of("/proc/thread-self").toRealPath();
        });
        Thread thread = new Thread(task);
        thread.setDaemon(true);
        thread.start();
        return () -> {
            end.complete(null);
            Path nativeThread = task.get();
            while (Files.exists(nativeThread)) {
                LockSupport.parkNanos(50_000);
            }
        };
    }

    private static void closeAll(List<AutoCloseable> threads) throws Exception {
        for (AutoCloseable thread : threads) {
            thread.close();
        }
    }
}

package io.dynamo.storage.rocksdb;

import static io.dynamo.storage.rocksdb.Engines.bytes;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Reconciler;
import io.dynamo.api.StorageFailedException;
import io.dynamo.api.Store;
import io.dynamo.spi.Durability;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.StorageException;
import io.dynamo.spi.WriteBatch;
import io.dynamo.testsupport.ChildProcess;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Only one engine at a time can open a directory, and the lock does not stop any other start. */
@Tag("nightly")
@Timeout(180)
class DirectoryLockIT {

    private static final String IN_THIS_JVM = "That engine runs in this JVM";
    private static final String IN_USE = "another engine or process has this directory open";
    private static final byte[] KEY = bytes("key");

    @TempDir
    private Path temporary;

    private Path data;

    @BeforeEach
    void nameTheDirectory() {
        data = temporary.resolve("data");
    }

    /** One release of a web application. */
    public static final class Release implements Consumer<String>, AutoCloseable {
        private final DynamoNode node;

        /** Called by reflection. */
        public Release(String directory) {
            node = DynamoNode.open(config(Path.of(directory)));
        }

        @Override
        public void accept(String key) {
            orders(node).put(key, "paid");
        }

        @Override
        public void close() {
            node.close();
        }
    }

    /** Deploys each release in a class loader of its own, as a servlet container does. */
    static final class Container {
        public static void main(String[] args) throws Exception {
            try (AutoCloseable old = deploy(args[0])) {
                write(old, "before");
                try (AutoCloseable parallel = deploy(args[0])) {
                    write(parallel, "parallel");
                } catch (ReflectiveOperationException refused) {
                    System.out.println(refused.getCause());
                }
                write(old, "after");
            }
            try (AutoCloseable next = deploy(args[0])) {
                write(next, "next");
            }
        }

        private static AutoCloseable deploy(String directory) throws Exception {
            List<URL> urls = new ArrayList<>();
            for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
                urls.add(new File(entry).toURI().toURL());
            }
            ClassLoader loader = new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
            Thread.currentThread().setContextClassLoader(loader);
            return (AutoCloseable) loader.loadClass(Release.class.getName())
                    .getConstructor(String.class)
                    .newInstance(directory);
        }

        @SuppressWarnings("unchecked") // it is a Release of another class loader
        private static void write(Object release, String key) {
            ((Consumer<String>) release).accept(key);
        }
    }

    /** Opens the directory, and keeps it open until the process is killed. */
    static final class OtherProcess {
        public static void main(String[] args) throws InterruptedException {
            write(Engines.open(Path.of(args[0])));
            System.out.println("opened");
            Thread.sleep(ChildProcess.MAX_WAIT.toMillis());
        }
    }

    @Test
    void redeployment_isRefusedUntilTheOldNodeIsClosed_andLosesNothing() {
        try (ChildProcess container = Engines.java(temporary, temporary, Container.class, data.toString())) {
            assertThat(container.exitCode()).isZero();
            assertThat(container.output()).contains("StorageFailedException", IN_THIS_JVM, "restart the JVM");
        }

        try (DynamoNode node = DynamoNode.open(config(data))) {
            assertThat(orders(node).keys()).containsExactlyInAnyOrder("before", "after", "next");
        }
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "symbolic links need a privilege")
    void symbolicLink_isRefusedOnlyWhileItsTargetIsOpen() throws IOException {
        Path link = Files.createSymbolicLink(temporary.resolve("link"), Files.createDirectory(data));
        try (StorageEngine engine = Engines.open(data)) {
            assertRefused(link, IN_THIS_JVM);
            write(engine);
        }

        assertOpensWithTheKey(link);
    }

    @Test
    void refusedOpen_leavesOtherProcessesLockedOut() {
        try (StorageEngine engine = Engines.open(data)) {
            assertRefused(data, IN_THIS_JVM);

            assertOtherProcessIsRefused();
            write(engine);
        }
    }

    /** Between its two databases, a rebuild holds none of RocksDB's locks. An I/O error keeps it in that state. */
    @Test
    void refusedOpen_inTheMiddleOfARebuild_leavesOtherProcessesLockedOut() throws IOException {
        try (StorageEngine engine = Engines.open(data)) {
            Path obstacle = Files.createFile(data.resolve("replaced"));
            assertThat(rebuild(engine)).isNotNull();
            Files.delete(obstacle);
            assertRefused(data, IN_THIS_JVM);

            assertOtherProcessIsRefused();

            assertThat(rebuild(engine)).isNull();
            assertRefused(data, IN_THIS_JVM);
        }
        assertOpensWithTheKey(data);
    }

    @Test
    void directoryOfAnotherProcess_opensOnceThatIsKilled() {
        try (ChildProcess other = startOtherProcess()) {
            other.awaitOutput("opened");
            assertRefused(data, IN_USE);
        }

        assertOpensWithTheKey(data);
    }

    @Test
    void failedOpen_ofTheEngine_releasesTheLock() throws IOException {
        try (StorageEngine engine = Engines.open(data)) {
            write(engine);
        }
        Path away = Files.move(data.resolve("sequence"), temporary.resolve("sequence"));
        assertRefused(data, "cannot be trusted");
        Files.move(away, data.resolve("sequence"));

        assertOpensWithTheKey(data);
    }

    @Test
    void failedOpen_ofTheNode_releasesTheLock() {
        DynamoNode.open(config(data)).close();

        assertThatThrownBy(() -> DynamoNode.open(config(data).with("cluster.name", "other")))
                .isInstanceOf(StorageFailedException.class)
                .hasMessageContaining("belongs to another node or cluster");

        DynamoNode.open(config(data)).close();
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "a locked file cannot be copied")
    void snapshotOfAnOpenDirectory_opensBesideIt_andInItsPlace() throws IOException {
        Path snapshot = temporary.resolve("snapshot");
        try (StorageEngine engine = Engines.open(data)) {
            write(engine);
            assertOpensWithTheKey(Engines.copy(data, temporary.resolve("copy")));
            Engines.copy(data, snapshot);
        }
        Files.move(data, temporary.resolve("old"));
        Files.move(snapshot, data);

        assertOpensWithTheKey(data);
    }

    @Test
    void newVolume_withLostAndFound_opens() throws IOException {
        Files.createDirectories(data.resolve("lost+found"));
        try (StorageEngine engine = Engines.open(data)) {
            write(engine);
        }

        assertOpensWithTheKey(data);
    }

    @Test
    void close_thatTimesOut_releasesTheLock() throws Exception {
        CompletableFuture<Void> entered = new CompletableFuture<>();
        CompletableFuture<Void> mayReturn = new CompletableFuture<>();
        DynamoNode node = DynamoNode.open(config(data).with("request.timeout", Duration.ofSeconds(2)));
        Store<String> orders = orders(node);
        CompletableFuture<?> stuck = CompletableFuture.runAsync(() -> orders.update("k", old -> {
            entered.complete(null);
            mayReturn.join();
            return old;
        }));
        try {
            entered.get(60, SECONDS);
            node.close();

            assertThat(stuck).isNotDone();
            DynamoNode.open(config(data)).close();
        } finally {
            mayReturn.complete(null);
        }
    }

    private ChildProcess startOtherProcess() {
        return Engines.java(temporary, temporary, OtherProcess.class, data.toString());
    }

    private void assertOtherProcessIsRefused() {
        try (ChildProcess other = startOtherProcess()) {
            ChildProcess.patiently("the result").until(() -> other.output().matches("(?s).*(opened|Exception.*\n).*"));
            assertThat(other.output()).contains(IN_USE);
        }
    }

    private static void assertRefused(Path path, String reason) {
        assertThatThrownBy(() -> Engines.open(path).close())
                .isInstanceOf(StorageException.class)
                .hasMessageContainingAll(path.toString(), reason);
    }

    private static void assertOpensWithTheKey(Path path) {
        try (StorageEngine engine = Engines.open(path)) {
            assertThat(engine.get(KeySpace.RECORDS, KEY)).isEqualTo(KEY);
        }
    }

    private static void write(StorageEngine engine) {
        Engines.write(engine, new WriteBatch().put(KeySpace.RECORDS, KEY, KEY), Durability.SYNC);
    }

    private static @Nullable StorageException rebuild(StorageEngine engine) {
        return Engines.rebuild(engine, sink -> sink.put(KeySpace.RECORDS, KEY, KEY));
    }

    private static DynamoConfig config(Path directory) {
        return DynamoConfig.empty().with("storage.rocksdb.path", directory).with("request.timeout", "10s");
    }

    private static Store<String> orders(DynamoNode node) {
        return node.store("orders", Codec.utf8(), Reconciler.lastWriteWins());
    }
}

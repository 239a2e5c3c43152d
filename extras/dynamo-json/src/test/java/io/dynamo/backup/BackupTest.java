package io.dynamo.backup;

import static io.dynamo.backup.Contents.bytes;
import static io.dynamo.backup.Contents.cluster;
import static io.dynamo.backup.Contents.store;
import static io.dynamo.testsupport.ChildProcess.patiently;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import io.dynamo.api.Context;
import io.dynamo.api.Dynamo;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Option;
import io.dynamo.api.Store;
import io.dynamo.api.UnavailableException;
import io.dynamo.api.admin.ClusterAdmin;
import io.dynamo.api.admin.MembershipChange;
import io.dynamo.api.admin.StoreQuorum;
import io.dynamo.api.document.Document;
import io.dynamo.internal.store.Stores;
import io.dynamo.json.Counters;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what a backup contains, and what it does while a member is down. */
class BackupTest {
    private static final Instant LATER = Instant.parse("2999-01-02T03:04:05.678Z");

    private Path file;

    @BeforeEach
    void name(@TempDir Path directory) {
        file = directory.resolve("backup.jsonl.gz");
    }

    private static void fill(Dynamo dynamo) {
        Store<byte[]> files = store(dynamo, "files");
        files.put("{a}text\n\"\u00e9\ud83d\ude00", "two\nlines \u00e9\ud83d\ude00".getBytes(StandardCharsets.UTF_8));
        files.put("binary", bytes("\0\u00ff\u00c3"));
        files.put("not UTF-8", bytes("caf\u00e9"));
        files.put("siblings", bytes("one"), Context.none(), Option.expiresAt(LATER));
        files.put("siblings", bytes("two"), Context.none(), Option.expiresAt(LATER.minusSeconds(1)));
        files.put("deleted", bytes("x"));
        files.delete("deleted");
        files.put("expired", bytes("x"), Option.expiresAt(Instant.ofEpochMilli(1)));
        store(dynamo, "lww-flags").put("dark", bytes("on"), Option.expiresAt(LATER));
        store(dynamo, "empty");
    }

    @Test
    void backup_ofThreeNodes_restoresIntoOneWithOtherPartitionsAndAnotherLifetime() throws IOException {
        try (LocalCluster from = cluster(3);
                LocalCluster to = cluster(1, "cluster.partitions", "3", "stores.files.expires-after", "1h")) {
            fill(from.node("a"));
            Counters.open(from.node("a"), "likes").add("post", 5);
            Counters.open(to.node("a"), "likes");
            Instant before = Instant.now().truncatedTo(ChronoUnit.MILLIS);

            Backup.Summary saved = Backup.of(from.node("a")).writeTo(file);
            Restore.Summary restored = Restore.from(file).into(to.node("a"));

            assertThat(saved.stores()).containsExactly("empty", "files", "likes", "lww-flags");
            assertThat(saved.completeBefore().orElseThrow()).isBetween(before, Instant.now());
            assertThat(restored)
                    .isEqualTo(
                            new Restore.Summary(Map.of(Restore.Effect.CREATED, 6L), saved.completeBefore(), List.of()));
            for (String store : saved.stores()) {
                assertThat(Contents.of(to.node("a"), store)).isEqualTo(Contents.of(from.node("a"), store));
            }
            assertThat(Contents.of(to.node("a"), "files"))
                    .containsEntry("siblings", Set.of("one until " + LATER, "two until " + LATER));
            Counters likes = Counters.open(to.node("a"), "likes");
            likes.add("post", 1);
            assertThat(likes.get("post")).isEqualTo(6);
        }
    }

    /** The golden file never changes: every later release must restore it. */
    @Test
    void formatOne_isStillWrittenAndRead() throws IOException {
        Path golden = Path.of("src/test/resources/golden/backup-1.jsonl");
        try (LocalCluster from = cluster(1);
                LocalCluster to = cluster(1)) {
            fill(from.node("a"));
            Backup.of(from.node("a")).writeTo(file);
            Restore.from(golden).into(to.node("a"));

            for (String store : List.of("files", "lww-flags")) {
                assertThat(Contents.of(to.node("a"), store)).isEqualTo(Contents.of(from.node("a"), store));
            }
            try (InputStream in = new GZIPInputStream(Files.newInputStream(file))) {
                assertThat(comparable(new String(in.readAllBytes(), StandardCharsets.UTF_8)))
                        .containsExactlyInAnyOrderElementsOf(comparable(Files.readString(golden)));
            }
        }
    }

    /** The checksum depends on the order of the keys, which is not a part of the format. */
    private static List<String> comparable(String backup) {
        return backup.replaceAll("(\"(completeBefore|sha256)\":)\"[^\"]*\"", "$1")
                .lines()
                .toList();
    }

    @Test
    void storeThatTheClusterLacks_isRefused_andNamedOnesAreSavedAlone() throws IOException {
        try (LocalCluster cluster = cluster(1)) {
            fill(cluster.node("a"));

            assertThatIllegalArgumentException()
                    .isThrownBy(
                            () -> Backup.of(cluster.node("a")).store("flies").writeTo(file))
                    .withMessage("stores = [flies]; the cluster has: [empty, files, lww-flags]");
            assertThat(Backup.of(cluster.node("a"))
                            .store("lww-flags")
                            .writeTo(file)
                            .keys())
                    .isEqualTo(1);
        }
    }

    @Test
    @Tag("deep")
    void memberDown_failsAndKeepsTheOldFile_unlessDegraded() throws IOException {
        try (LocalCluster cluster = cluster(3)) {
            fill(cluster.node("a"));
            Files.writeString(file, "old");
            cluster.kill("c");
            Backup backup = Backup.of(cluster.node("a")).maxWait(Duration.ZERO);

            assertThatThrownBy(() -> backup.writeTo(file))
                    .isInstanceOf(UnavailableException.class)
                    .hasMessageContaining("no answer from c");
            assertThat(file).hasContent("old");
            assertThat(file.getParent().toFile().list()).hasSize(1);

            Backup.Summary saved = backup.degraded().writeTo(file);
            assertThat(saved.keys()).isEqualTo(5);
            assertThat(saved.completeBefore()).isEmpty();
        }
    }

    @Test
    @Tag("deep")
    void memberDiesHalfWay_fails_andWhatWasWrittenCannotBeRestored() throws IOException {
        try (LocalCluster cluster = cluster(3);
                OutputStream out = Files.newOutputStream(file)) {
            fill(cluster.node("a"));
            Backup backup = Backup.of(cluster.node("a")).onProgress(progress -> {
                if (progress.done() == 1 && cluster.nodes().size() == 3) {
                    cluster.kill("c");
                }
            });

            assertThatThrownBy(() -> backup.maxWait(Duration.ZERO).writeTo(out))
                    .isInstanceOf(UnavailableException.class);
            assertThatThrownBy(() -> Restore.from(file).into(cluster.node("a"))).hasMessageContaining("truncated");
        }
    }

    @Test
    @Tag("deep")
    void nIsLoweredHalfWay_savesEveryKeyOnce() throws IOException {
        try (LocalCluster cluster = cluster(3)) {
            Dynamo a = cluster.node("a");
            List<String> keys = IntStream.range(0, 40).mapToObj(i -> "key" + i).toList();
            keys.forEach(key -> store(a, "files").put(key, new byte[100_000], Context.none()));
            Backup backup = Backup.of(a).onProgress(progress -> {
                if (a.admin().members().quorum("files").n() == 3 && progress.done() == 1) {
                    var unused = a.admin().change(new StoreQuorum("files", 2, 2, 2));
                    patiently("N = 2")
                            .until(() -> a.admin().members().quorum("files").n() == 2);
                }
            });

            assertThat(backup.writeTo(file).completeBefore()).isPresent();
            assertThat(keysInFile()).containsExactlyInAnyOrderElementsOf(keys);
        }
    }

    @Test
    @Tag("nightly")
    void writesThatWaitAsHints_areWaitedFor_orTheFileNamesATimeBeforeThem() throws IOException {
        try (LocalCluster cluster =
                cluster(3, "quorum.n", "1", "quorum.r", "1", "quorum.w", "1", "hints.rate", "32KiB")) {
            Store<byte[]> store = store(cluster.node("a"), "files");
            cluster.kill("c");
            Map<String, Instant> acknowledged = new TreeMap<>();
            for (int i = 0; i < 60; i++) {
                store.put("key" + i, new byte[4_000], Context.none());
                acknowledged.put("key" + i, Instant.now());
            }
            CompletableFuture<?> caughtUp = restart(cluster, "c");

            Backup.Summary hurried =
                    Backup.of(cluster.node("a")).maxWait(Duration.ofSeconds(1)).writeTo(file);
            acknowledged
                    .values()
                    .removeIf(time -> !time.isBefore(hurried.completeBefore().orElseThrow()));
            assertThat(keysInFile()).containsAll(acknowledged.keySet());

            assertThat(Backup.of(cluster.node("a")).writeTo(file).keys()).isEqualTo(60);
            caughtUp.join();
        }
    }

    @Test
    @Tag("deep")
    void writesThatOnlyOnePrimaryHas_areSaved() throws IOException {
        try (LocalCluster cluster = cluster(3, "hints.rate", "128KiB", "anti-entropy.interval", "off")) {
            Store<byte[]> store = store(cluster.node("a"), "files");
            cluster.kill("b");
            cluster.kill("c");
            for (int i = 0; i < 60; i++) {
                store.put("key" + i, new byte[4_000], Context.none(), Option.w(1));
            }
            cluster.restart("b");
            CompletableFuture<?> caughtUp = restart(cluster, "c");

            assertThat(Backup.of(cluster.node("b")).fullSpeed().writeTo(file).keys())
                    .isEqualTo(60);
            caughtUp.join();
        }
    }

    @Test
    @Tag("nightly")
    void degraded_needsOnePrimary_evenIfTheStoreSetsPr() throws IOException {
        try (LocalCluster cluster = cluster(3, "stores.files.pr", "2")) {
            store(cluster.node("a"), "files").put("k", bytes("x"), Option.w(3));
            cluster.kill("b");
            cluster.kill("c");
            Backup backup = Backup.of(cluster.node("a")).degraded().maxWait(Duration.ofSeconds(1));

            assertThat(backup.writeTo(file).keys()).isEqualTo(1);
        }
    }

    @Test
    @Tag("deep")
    void timeout_duringARemoval_saysToWait() {
        try (LocalCluster cluster = cluster(4, "anti-entropy.rate", "16KiB")) {
            Dynamo a = cluster.node("a");
            for (int i = 0; i < 100; i++) {
                store(a, "files").put("key" + i, new byte[40_000], Context.none());
            }
            cluster.kill("d");
            patiently("d is down")
                    .until(() -> !cluster.node("a").health().missing().isEmpty());
            var unused = a.admin().change(MembershipChange.remove("d").forced());
            patiently("the removal").until(() -> !a.admin().members().moves().isEmpty());

            assertThatThrownBy(() -> Backup.of(a).maxWait(Duration.ZERO).writeTo(file))
                    .hasMessageContaining("Wait until");
        }
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "creates a symbolic link")
    void symbolicLink_isKept_andItsTargetIsWritten() throws IOException {
        try (LocalCluster cluster = cluster(1)) {
            Path link = Files.createSymbolicLink(file.resolveSibling("latest"), file.getFileName());
            for (String key : List.of("creates the target", "replaces it")) {
                store(cluster.node("a"), "files").put(key, bytes("x"));
                Backup.of(cluster.node("a")).writeTo(link);

                assertThat(link).isSymbolicLink();
                assertThat(keysInFile()).contains(key);
            }
            Path loop = Files.createSymbolicLink(file.resolveSibling("loop"), Path.of("loop"));
            assertThatThrownBy(() -> Backup.of(cluster.node("a")).writeTo(loop))
                    .hasMessageContaining("allowed: a regular file");
        }
    }

    @Test
    void restore_readsAFileInsideAJar_andReportsAnInterrupt() throws IOException {
        try (LocalCluster cluster = cluster(1);
                FileSystem jar = FileSystems.newFileSystem(file.resolveSibling("a.jar"), Map.of("create", "true"))) {
            Dynamo a = cluster.node("a");
            store(a, "files").put("k", bytes("x"));
            Backup.of(a).writeTo(file);

            assertThat(Restore.from(Files.copy(file, jar.getPath("seed")))
                            .into(a)
                            .keys())
                    .isEqualTo(Map.of(Restore.Effect.EQUAL, 1L));
            Restore interrupted = Restore.from(file)
                    .onProgress(progress -> Thread.currentThread().interrupt());
            assertThatThrownBy(() -> interrupted.into(a)).isInstanceOf(InterruptedIOException.class);
            assertThat(Thread.interrupted()).isTrue();
        }
    }

    @Test
    void backup_thatIsInterruptedWhileItWritesTheFile_saysSo() {
        try (LocalCluster cluster = cluster(1)) {
            Dynamo a = cluster.node("a");
            store(a, "files").put("k", bytes("x"));
            // The stores are opened just before the first bytes are written.
            InvocationHandler interrupting = (proxy, method, arguments) -> {
                Object result = method.invoke(a, arguments);
                if (result instanceof Store) {
                    Thread.currentThread().interrupt();
                }
                return result;
            };
            Backup backup = Backup.of(proxy(Dynamo.class, interrupting));

            assertThatThrownBy(() -> backup.writeTo(file)).isInstanceOf(InterruptedIOException.class);
            assertThat(Thread.interrupted()).isTrue();
        }
    }

    @Test
    @Tag("deep")
    void restore_exact_whileNIsLowered_refusesNoKey_andFinishesWhenRunAgain() throws IOException {
        try (LocalCluster cluster = cluster(3)) {
            Dynamo a = cluster.node("a");
            for (String name : List.of("changed", "added")) {
                store(a, name).put("k", bytes("saved"));
            }
            Backup.of(a).writeTo(file);
            store(a, "changed").put("k", bytes("later"));
            store(a, "added").put("other", bytes("later"));
            // N is lowered before the key of one store is read, and before the keys of the other are listed.
            Map.of("changed", "checking the file", "added", "restoring").forEach((name, step) -> {
                Restore restore = Restore.from(file)
                        .store(name)
                        .exact()
                        .onProblem(problem -> fail(problem))
                        .onProgress(progress -> {
                            if (progress.step().equals(step)) {
                                lowerN(a, new StoreQuorum(name, 1, 1, 1));
                            }
                        });

                assertThatThrownBy(() -> restore.into(a))
                        .isInstanceOf(UnavailableException.class)
                        .hasMessageContaining("run it again");
                assertThatNoException().isThrownBy(() -> restore.into(a));
                assertThat(store(a, name).keys()).containsExactly("k");
                assertThat(store(a, name).get("k").siblings()).containsExactly(bytes("saved"));
            });
        }
    }

    @ParameterizedTest
    @Tag("nightly")
    @ValueSource(booleans = {false, true})
    void restore_ofACounter_whileNIsLowered_stops_andMergesWithAnUpdateWhenRunAgain(boolean isRaisedAgain)
            throws IOException {
        try (LocalCluster cluster = cluster(3)) {
            Dynamo a = cluster.node("a");
            Counters counters = Counters.open(a, "likes");
            counters.add("k", 10);
            Backup.of(a).writeTo(file);
            counters.add("k", 1_000);
            // The restore reads N, and then the members. N falls between the two, and rises before they are read again.
            Deque<StoreQuorum> changes = new ArrayDeque<>(List.of(new StoreQuorum("likes", 1, 1, 1)));
            if (isRaisedAgain) {
                changes.add(new StoreQuorum("likes", 3, 3, 1));
            }
            ClusterAdmin admin = proxy(
                    ClusterAdmin.class,
                    (proxy, method, arguments) -> {
                        if (method.getName().equals("members") && !changes.isEmpty()) {
                            a.admin()
                                    .change(changes.remove())
                                    .toCompletableFuture()
                                    .join();
                        }
                        return method.invoke(a.admin(), arguments);
                    },
                    Stores.Owner.class);
            Dynamo changing = proxy(
                    Dynamo.class,
                    (proxy, method, arguments) ->
                            method.getName().equals("admin") ? admin : method.invoke(a, arguments));
            Restore restore = Restore.from(file).store("likes").overwrite();

            assertThatThrownBy(() -> restore.into(changing))
                    .isInstanceOf(UnavailableException.class)
                    .hasMessageContainingAll("likes/k", "pr = 2", "run it again");
            assertThat(changes).isEmpty();

            // An increment reads the counter before the second restore, and writes it afterwards.
            List<Restore.Summary> summaries = new ArrayList<>();
            WithoutTurn.documents(a, "likes").update("k", old -> {
                assertThatNoException().isThrownBy(() -> summaries.add(restore.into(a)));
                return Optional.of(old.orElseThrow().add(Document.path("", "count"), 1));
            });
            assertThat(summaries).map(Restore.Summary::keys).containsExactly(Map.of(Restore.Effect.REPLACED, 1L));
            assertThat(counters.get("k")).isEqualTo(11);
        }
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler, Class<?>... more) {
        Class<?>[] types = Stream.concat(Stream.of(type), Stream.of(more)).toArray(Class<?>[]::new);
        return type.cast(Proxy.newProxyInstance(BackupTest.class.getClassLoader(), types, handler));
    }

    private static void lowerN(Dynamo node, StoreQuorum quorum) {
        if (node.admin().members().quorum(quorum.store()).n() > quorum.n()) {
            node.admin().change(quorum).toCompletableFuture().join();
        }
    }

    @Test
    @Tag("deep")
    void restore_exact_failsIfItCouldMissAnAcknowledgedWrite() throws IOException {
        try (LocalCluster cluster = cluster(3, "quorum.r", "1", "quorum.w", "1")) {
            Dynamo a = cluster.node("a");
            store(a, "empty");
            store(a, "files").put("k", bytes("saved"), Option.w(3));
            Backup.of(a).writeTo(file);
            cluster.isolate("c");
            Map.of("empty", "while it listed the keys", "files", "at files/k").forEach((name, where) -> {
                store(cluster.node("c"), name).put("k", bytes("later"));

                assertThatThrownBy(() -> Restore.from(file)
                                .store(name)
                                .exact()
                                .maxWait(Duration.ZERO)
                                .into(a))
                        .hasMessageContaining("stopped " + where);
            });
        }
    }

    /** Returns as soon as all members answer, long before the node has what it has missed. */
    private static CompletableFuture<?> restart(LocalCluster cluster, String id) {
        CompletableFuture<?> caughtUp =
                CompletableFuture.runAsync(() -> cluster.restart(id), task -> new Thread(task).start());
        patiently("all members")
                .until(() -> cluster.nodes().stream()
                                .filter(node -> node.health().missing().isEmpty())
                                .count()
                        == 3);
        return caughtUp;
    }

    private List<String> keysInFile() throws IOException {
        List<String> keys = new ArrayList<>();
        try (BackupReader reader = new BackupReader(file, Files.newInputStream(file), false, Integer.MAX_VALUE)) {
            for (SavedKey saved = reader.next(); saved != null; saved = reader.next()) {
                keys.add(saved.key());
            }
        }
        return keys;
    }
}

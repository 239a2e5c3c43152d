package io.dynamo.backup;

import static io.dynamo.backup.Contents.bytes;
import static io.dynamo.backup.Contents.cluster;
import static io.dynamo.backup.Contents.store;
import static io.dynamo.backup.Restore.Effect.CREATED;
import static io.dynamo.backup.Restore.Effect.DELETED;
import static io.dynamo.backup.Restore.Effect.EQUAL;
import static io.dynamo.backup.Restore.Effect.EXPIRED;
import static io.dynamo.backup.Restore.Effect.KEPT;
import static io.dynamo.backup.Restore.Effect.REPLACED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.dynamo.api.AsyncStore;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoException;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Outcome;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.Store;
import io.dynamo.api.UnavailableException;
import io.dynamo.api.WriteId;
import io.dynamo.api.WriteResult;
import io.dynamo.api.admin.StoreView;
import io.dynamo.internal.operation.OperationLimit;
import io.dynamo.internal.operation.StoreHandle;
import io.dynamo.internal.store.Stores;
import io.dynamo.internal.store.TypedStore;
import io.dynamo.json.Counters;
import io.dynamo.spi.internal.ByteStore;
import io.dynamo.spi.internal.ByteStore.Fate;
import io.dynamo.spi.internal.ByteStore.Written;
import io.dynamo.spi.internal.RestoreLimits;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Restores a backup into the cluster that it came from, whose keys have changed since. */
@Tag("deep")
class RestoreTest {
    private static final Map<String, Set<String>> SAVED =
            Map.of("same", Set.of("1"), "changed", Set.of("1"), "deleted", Set.of("1", "2"));
    private static final Map<String, Set<String>> CHANGED =
            Map.of("same", Set.of("1"), "changed", Set.of("2"), "new", Set.of("1"));

    private final LocalCluster cluster = cluster(1);
    private final DynamoNode node = cluster.node("a");
    private final Store<byte[]> carts = store(node, "carts");
    private Path file;

    @BeforeEach
    void backUpAndChange(@TempDir Path directory) throws IOException {
        SAVED.forEach((key, values) -> values.forEach(value -> carts.put(key, bytes(value), Context.none())));
        store(node, "lww-other").put("key", bytes("1"));
        file = directory.resolve("backup");
        Backup.of(node).writeTo(file);
        carts.put("changed", bytes("2"));
        carts.put("new", bytes("1"));
        carts.delete("deleted");
        store(node, "lww-other").delete("key");
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void byDefault_writesOnlyKeysWithoutAValue_andASecondRunNothing() throws IOException {
        assertThat(Restore.from(file).into(node).keys()).isEqualTo(Map.of(CREATED, 2L, EQUAL, 1L, KEPT, 1L));
        assertThat(Restore.from(file).into(node).keys()).isEqualTo(Map.of(EQUAL, 3L, KEPT, 1L));

        assertThat(Contents.of(node, "carts")).containsAllEntriesOf(CHANGED).containsEntry("deleted", Set.of("1", "2"));
    }

    @Test
    void oneKey_isOverwritten_andNothingElseIsTouched() throws IOException {
        assertThat(Restore.from(file)
                        .store("carts")
                        .key("changed")
                        .overwrite()
                        .into(node)
                        .keys())
                .isEqualTo(Map.of(REPLACED, 1L));

        assertThat(Contents.of(node, "carts"))
                .isEqualTo(Map.of("same", Set.of("1"), "changed", Set.of("1"), "new", Set.of("1")));
        assertThat(Contents.of(node, "lww-other")).isEmpty();
    }

    @Test
    void anotherName_getsTheStore_andTheOriginalStays() throws IOException {
        Restore.from(file).store("carts").as("monday").into(node);

        assertThat(Contents.of(node, "monday")).isEqualTo(SAVED);
        assertThat(Contents.of(node, "carts")).isEqualTo(CHANGED);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 100})
    void exact_alsoDeletesWhatTheFileLacks_howeverFewKeysFitIntoMemory(int hashesMax) throws IOException {
        IntStream.range(0, 20).forEach(i -> carts.put("more" + i, bytes("1")));
        store(node, "lww-other").put("new", bytes("1"));
        Restore restore = Restore.from(file).store("carts").exact();
        restore.hashesMax = hashesMax;

        assertThat(restore.into(node).keys()).isEqualTo(Map.of(CREATED, 1L, REPLACED, 1L, DELETED, 21L, EQUAL, 1L));
        assertThat(Contents.of(node, "carts")).isEqualTo(SAVED);
        assertThat(Contents.of(node, "lww-other")).containsOnlyKeys("new");
    }

    @Test
    void dryRun_counts_andNeitherWritesNorDefinesAStore() throws IOException {
        assertThat(Restore.from(file).allStores().exact().dryRun(node).keys())
                .isEqualTo(Map.of(CREATED, 2L, REPLACED, 1L, DELETED, 1L, EQUAL, 1L));
        assertThat(Restore.from(file).store("carts").as("monday").dryRun(node).keys())
                .isEqualTo(Map.of(CREATED, 3L));

        assertNothingWasWritten();
    }

    @Test
    void emptyStoreOfRecords_isOneInAnotherClusterToo() throws IOException {
        Counters.open(node, "likes");
        Backup.of(node).writeTo(file);

        try (LocalCluster other = cluster(1)) {
            Restore.from(file).into(other.node("a"));

            assertThatThrownBy(
                            () -> Restore.from(file).store("carts").as("likes").into(other.node("a")))
                    .hasMessageContaining("holds records");
        }
    }

    @Test
    void restoreAfterItsDryRun_writes() throws IOException {
        Restore restore = Restore.from(file).store("carts").exact();

        assertThat(restore.dryRun(node)).isEqualTo(restore.into(node));
        assertThat(Contents.of(node, "carts")).isEqualTo(SAVED);
    }

    @Test
    void secondStoreKeyOrName_isRefused() {
        Restore restore = Restore.from(file).store("a").key("a").as("a");

        for (Consumer<String> select : List.<Consumer<String>>of(restore::store, restore::key, restore::as)) {
            assertThatThrownBy(() -> select.accept("b"))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContainingAll("= b", "already", "Restore.from");
        }
    }

    @Test
    void interruptedBetweenTwoSiblings_isCompletedByTheNextRun() throws IOException {
        carts.put("deleted", bytes("1"));

        Restore.from(file).into(node);

        assertThat(Contents.of(node, "carts")).containsEntry("deleted", Set.of("1", "2"));
    }

    @Test
    void fileCutAtAnyByte_writesNothing() throws IOException {
        for (byte[] whole : List.of(Files.readAllBytes(file), bytes(unzipped().strip()))) {
            for (int length = 0; length < whole.length; length++) {
                Files.write(file, Arrays.copyOf(whole, length));
                assertThatIOException()
                        .as("%d bytes", length)
                        .isThrownBy(() -> Restore.from(file).into(node));
            }
        }
        assertNothingWasWritten();
    }

    @Test
    void anyByteOfTheContentDamaged_writesNothing() throws IOException {
        byte[] whole = Files.readAllBytes(file);
        int gzipHeaderBytes = 10;
        for (int at = gzipHeaderBytes; at < whole.length; at++) {
            byte[] damaged = whole.clone();
            damaged[at] ^= (byte) 0xff;
            Files.write(file, damaged);
            assertThatIOException()
                    .as("byte %d", at)
                    .isThrownBy(() -> Restore.from(file).into(node));
        }
        assertNothingWasWritten();
    }

    @Test
    void editedFile_isRestoredOnlyAsHandMade() throws IOException {
        Files.writeString(file, unzipped().replace("deleted", "renamed"));

        assertThatIOException()
                .isThrownBy(() -> Restore.from(file).into(node))
                .withMessageEndingWith("line 6: the file was changed: its checksum is wrong");
        assertNothingWasWritten();
        assertThat(Restore.from(file).withoutVerification().into(node).completeBefore())
                .isEmpty();
        assertThat(Contents.of(node, "carts")).containsKey("renamed");
    }

    @Test
    void exactRestore_ofAnUnverifiedFile_isRefused() throws IOException {
        Files.write(file, unzipped().lines().limit(2).toList());

        assertThatIllegalArgumentException()
                .isThrownBy(() -> Restore.from(file)
                        .withoutVerification()
                        .store("carts")
                        .exact()
                        .into(node))
                .withMessageContaining("use --overwrite");
        assertNothingWasWritten();
    }

    @Test
    void fileFromWindows_isImportedIfItIsUtf8() throws IOException {
        String line = "{\"store\":\"carts\",\"key\":\"Zürich\",\"values\":[{\"text\":\"1\"}]}\r\n";
        Restore restore = Restore.from(file).withoutVerification();
        for (var charset : List.of(StandardCharsets.UTF_16, StandardCharsets.ISO_8859_1)) {
            Files.writeString(file, line, charset);
            assertThatIOException().isThrownBy(() -> restore.into(node)).withMessageContaining("save it as UTF-8");
        }
        assertNothingWasWritten();

        Files.writeString(file, "\uFEFF" + line);
        restore.into(node);
        assertThat(Contents.of(node, "carts")).containsKey("Zürich");
    }

    @Test
    void lineThatIsNotJson_isNotQuoted() throws IOException {
        Files.writeString(file, "{\"store\":\"carts\",\"key\":\"k\",\"values\":[{\"text\":secret}]}");

        assertThatIOException()
                .isThrownBy(() -> Restore.from(file).withoutVerification().into(node))
                .withMessageContaining("line 1: not JSON at column")
                .withMessageNotContaining("secret")
                .withNoCause();
    }

    @Test
    void newerFormat_isRefusedByName() throws IOException {
        Files.writeString(file, unzipped().replace("\"version\":1", "\"version\":3"));

        assertThatIOException()
                .isThrownBy(() -> Restore.from(file).into(node))
                .withMessageContaining("format version 3; this release reads versions 1 and 2");
    }

    @Test
    void handMadeLines_areImported_withoutExpiredKeys() throws IOException {
        Files.writeString(file, """
                {"format":"dynamo-backup","version":1,"stores":{"notes":"siblings"}}
                {"store":"notes","key":"a","values":[{"text":"1"},{"text":"2","expires":"2001-01-01T00:00:00Z"}]}

                {"store":"notes","key":"b","values":[{"base64":"Mg==","expires":"2001-01-01T00:00:00Z"}]}
                {"store":"notes","key":"c","values":[{"text":"first"}]}
                {"store":"notes","key":"c","values":[{"text":"last"}]}
                """);

        assertThat(Restore.from(file)
                        .withoutVerification()
                        .store("notes")
                        .overwrite()
                        .into(node)
                        .keys())
                .isEqualTo(Map.of(CREATED, 2L, REPLACED, 1L, EXPIRED, 1L));
        assertThat(Contents.of(node, "notes")).isEqualTo(Map.of("a", Set.of("1", "2"), "c", Set.of("last")));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"store":"carts","key":"x","value":"1"}                                  | field value; allowed: store, key, values
            {"store":"carts","key":"x","values":[{"text":"1","expires":"2030-01-31"}]} | expires = "2030-01-31"; allowed: a time
            {"store":"carts","key":7,"values":[{"text":"1"}]}                        | key must be a string
            {"store":"carts","key":"x","values":[]}                                  | values must be a list of at least one
            {"store":"carts","key":"x","values":[{"text":"1","expires":"tomorrow"}]} | tomorrow
            {"store":"my carts","key":"x","values":[{"text":"1"}]}                   | my carts
            carts,x,1                                                                | not JSON
            """)
    void badHandMadeLine_isNamed_andNothingIsWritten(String line, String problem) throws IOException {
        Files.writeString(file, "{\"store\":\"carts\",\"key\":\"good\",\"values\":[{\"text\":\"1\"}]}\n" + line);

        assertThatIOException()
                .isThrownBy(() -> Restore.from(file).withoutVerification().into(node))
                .withMessageContainingAll("line 2", problem);
        assertNothingWasWritten();
    }

    @Test
    void whatTheFileLacks_orSiblingsIntoLww_isRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Restore.from(file).store("cats").into(node))
                .withMessage("store = cats; the backup has: [carts, lww-other]");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Restore.from(file).store("carts").key("new").into(node))
                .withMessageContaining("no such key");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Restore.from(file).key("same").into(node));
        assertThatIllegalArgumentException()
                .isThrownBy(
                        () -> Restore.from(file).store("carts").as("lww-other").into(node))
                .withMessageContaining("would lose siblings");
        assertNothingWasWritten();
    }

    @Test
    void overwriting_needsAStoreOrAll() {
        for (Restore restore :
                List.of(Restore.from(file).overwrite(), Restore.from(file).exact())) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> restore.into(node))
                    .withMessageContaining("--all-stores");
        }
        assertNothingWasWritten();
    }

    @Test
    void linesWithoutAHeader_defineNoStore_butFillOneThatExists() throws IOException {
        Files.write(file, unzipped().lines().skip(1).toList());

        assertThatIllegalArgumentException()
                .isThrownBy(() -> Restore.from(file)
                        .withoutVerification()
                        .store("lww-other")
                        .as("new")
                        .into(node))
                .withMessageContaining("\"stores\":{\"lww-other\":");
        assertNothingWasWritten();
        Restore.from(file).withoutVerification().into(node);
        assertThat(Contents.of(node, "lww-other")).containsOnlyKeys("key");
    }

    private String unzipped() throws IOException {
        try (InputStream in = new GZIPInputStream(Files.newInputStream(file))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private void assertNothingWasWritten() {
        assertThat(node.admin().stores()).extracting(StoreView::name).containsExactly("carts", "lww-other");
        assertThat(Contents.of(node, "carts")).isEqualTo(CHANGED);
    }

    @Test
    void close_betweenAWriteAndItsVerification_isNotReportedAsNotApplied() {
        Restore restore = Restore.from(file).store("carts").key("changed").overwrite();

        assertThatThrownBy(() -> restore.onProgress(progress -> {
                            if (progress.step().equals("restoring")) {
                                node.close();
                            }
                        })
                        .into(node))
                .isInstanceOfSatisfying(
                        UnavailableException.class,
                        failure -> assertThat(failure.outcome()).isEqualTo(Outcome.UNKNOWN));
    }

    @Test
    void interrupt_stopsTheRestore_andTheNextRunCompletesIt() throws IOException {
        Restore restore = Restore.from(file).store("carts").as("monday");

        assertThatThrownBy(() -> restore.onProgress(progress -> {
                            if (progress.step().equals("restoring")) {
                                Thread.currentThread().interrupt();
                            }
                        })
                        .into(node))
                .isInstanceOf(InterruptedIOException.class);
        assertThat(Thread.interrupted()).isTrue();
        assertThat(restore.onProgress(progress -> {}).into(node).keys()).containsKey(EQUAL);
        assertThat(Contents.of(node, "monday")).isEqualTo(SAVED);
    }

    @Test
    @SuppressWarnings("unchecked")
    void writeWhoseAnswerIsLost_isRetried_andDoesNotBecomeItsOwnSibling() {
        List<WriteId> ids = new ArrayList<>();
        InvocationHandler losesFirstAnswer =
                (proxy, method, arguments) -> ((CompletionStage<?>) method.invoke(carts.async(), arguments))
                        .thenApply(answer -> {
                            if (answer instanceof WriteResult written && ids.add(written.id()) && ids.size() == 1) {
                                throw new UnavailableException("lost", Outcome.UNKNOWN, written.id(), null);
                            }
                            return answer;
                        });
        AsyncStore<byte[]> store = (AsyncStore<byte[]>) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {AsyncStore.class}, losesFirstAnswer);
        List<SavedKey.Value> values = Stream.of("1", "2")
                .map(value -> new SavedKey.Value(ByteBuffer.wrap(bytes(value)), null))
                .toList();
        KeyRestore key = new KeyRestore(
                new KeyRestore.Target(
                        store, null, RequestOptions.needingPrimary(), new RestoreLimits(9, 9, 9, 9), Instant::now),
                new SavedKey("carts", "deleted", values),
                false,
                false);

        key.recordFailure((DynamoException) catchThrowable(key.attempt()::join).getCause());
        key.attempt().join();

        assertThat(ids).hasSize(3).startsWith(ids.get(0), ids.get(0));
        assertThat(carts.get("deleted").siblings()).containsExactlyInAnyOrder(bytes("1"), bytes("2"));
    }

    @Test
    void batchWhoseAnswerIsLost_isRetried_andDoesNotBecomeItsOwnSibling() {
        StoreHandle<byte[]> real = TypedStore.of(carts).writer().store;
        List<Object> applied = new ArrayList<>();
        InvocationHandler losesAnswer = (proxy, method, arguments) -> {
            Object result = method.invoke(real.bytes(), arguments);
            // An answer without results leaves the outcomes unknown.
            return method.getName().equals("writeBatch")
                    ? ((CompletionStage<?>) result).thenAccept(applied::add).thenApply(lost -> List.of())
                    : result;
        };
        var lossy = (ByteStore)
                Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {ByteStore.class}, losesAnswer);
        Stores stores = new Stores(
                real.environment().runtime,
                new OperationLimit(10, "limit", () -> {}),
                real.environment()::millis,
                (_, _) -> {},
                (_, _) -> lossy);
        var target = new KeyRestore.Target(
                stores.open("carts", real.codec(), real.reconciler()).async(),
                null,
                RequestOptions.needingPrimary(),
                new RestoreLimits(9, 9, 9, 9),
                Instant::now);
        var saved = new SavedKey("carts", "fresh", List.of(new SavedKey.Value(ByteBuffer.wrap(bytes("1")), null)));

        var key = new KeyRestore(target, saved, false, false);

        assertThat(key.attempt().join()).isEqualTo(CREATED);
        assertThat(applied).containsExactly(List.of(Written.of(Fate.STORED)));
        assertThat(carts.get("fresh").siblings()).containsExactly(bytes("1"));
    }
}

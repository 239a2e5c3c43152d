package io.dynamo.backup;

import static io.dynamo.backup.Contents.bytes;
import static io.dynamo.backup.Contents.cluster;
import static io.dynamo.backup.Contents.store;
import static io.dynamo.backup.Restore.Effect.CREATED;
import static io.dynamo.backup.Restore.Effect.EQUAL;
import static io.dynamo.backup.Restore.Effect.KEPT;
import static io.dynamo.backup.Restore.Effect.REPLACED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.dynamo.api.AsyncStore;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Option;
import io.dynamo.api.ReadResult;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.Store;
import io.dynamo.api.UnavailableException;
import io.dynamo.api.document.Document;
import io.dynamo.internal.admin.MembershipMapper;
import io.dynamo.internal.store.Stores;
import io.dynamo.json.Records;
import io.dynamo.json.Sum;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Overwrites keys that the application is using. */
class RestoreBesideUpdatesTest {
    record Todo(String title, @Sum long views, Set<String> tags, Map<String, String> notes) {}

    private final LocalCluster cluster = cluster(1, "limits.value", "1KiB");
    private final DynamoNode node = cluster.node("a");
    private Path file;
    private Restore restore;

    @BeforeEach
    void chooseFile(@TempDir Path directory) {
        file = directory.resolve("backup");
        restore = Restore.from(file).store("lists").exact().fullSpeed();
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void updateOfAKeyThatTheRestoreDeletes_losesToTheDelete() throws IOException {
        set("other", "/a", "1");
        Backup.of(node).writeTo(file);
        set("k", "/bad", "1");

        WithoutTurn.documents(node, "lists").update("k", old -> {
            assertDoesNotThrow(() -> restore.into(node));
            return old.map(found -> found.add("/views", 1));
        });

        assertThat(documents().get("k").value()).isEmpty();
    }

    @Test
    void whatWasErasedBesideAnUpdate_isInNoBackup() throws IOException {
        Store<Document> other = node.store("lists", Stores.RESTORED_DOCUMENTS, Document.RECONCILER);
        for (String key : List.of("deleted", "removed")) {
            set(key, "/secret", "1");
            WithoutTurn.documents(node, "lists").update(key, old -> {
                other.update(
                        key, same -> same.filter(any -> key.equals("removed")).map(it -> it.remove("/secret")));
                return old.map(found -> found.add("/views", 1).renew(""));
            });
        }
        Backup.of(node).writeTo(file);

        assertThat(restore.into(node).keys()).isEqualTo(Map.of(EQUAL, 2L));
        try (LocalCluster empty = cluster(1)) {
            restore.into(empty.node("a"));
            assertThat(store(empty.node("a"), "lists").scan("").flatMap(entry -> entry.read().siblings().stream()))
                    .map(value -> new String(value, StandardCharsets.ISO_8859_1))
                    .hasSize(2)
                    .allMatch(value -> value.contains("views") && !value.contains("secret"));
        }
    }

    @Test
    void updateThatHasReadTheDamage_countsOnTopOfTheSavedRecord() throws IOException {
        Records<Todo> lists = Records.open(node, "lists", new Todo("", 0, Set.of(), Map.of()));
        lists.update("k", old -> new Todo("Groceries", 10, Set.of("a", "b"), Map.of("x/y", "1")));
        Backup.of(node).writeTo(file);
        lists.update("k", old -> new Todo("DAMAGED", 1_000_000, Set.of("b", "bad"), Map.of("bad", "2")));

        WithoutTurn.update(node, "lists", "k", new Todo("", 0, Set.of(), Map.of()), old -> {
            assertThat(assertDoesNotThrow(() -> restore.into(node)).keys()).isEqualTo(Map.of(REPLACED, 1L));
            assertThat(assertDoesNotThrow(() -> restore.into(node)).keys()).isEqualTo(Map.of(EQUAL, 1L));
            return new Todo(old.title(), old.views() + 1, Set.of("b", "bad", "new"), old.notes());
        });

        assertThat(lists.get("k")).contains(new Todo("Groceries", 11, Set.of("a", "b", "new"), Map.of("x/y", "1")));
    }

    @Test
    void updatesThatHaveReadTheDelete_countOnTopOfTheSavedRecord() throws IOException {
        Records<Todo> lists = Records.open(node, "lists", new Todo("", 0, Set.of(), Map.of()));
        Random random = new Random(1);
        for (int round = 0; round < 4; round++) {
            Set<String> tags = random.ints(random.nextInt(20), 0, 99)
                    .mapToObj(i -> "t" + i)
                    .collect(Collectors.toCollection(TreeSet::new));
            Todo saved = new Todo("Groceries", random.nextInt(2, 999), tags, Map.of("round", "" + round));
            lists.put("k", saved);
            Backup.of(node).writeTo(file);
            lists.delete("k");

            WithoutTurn.update(node, "lists", "k", new Todo("", 0, Set.of(), Map.of()), old -> {
                assertThat(assertDoesNotThrow(() -> Restore.from(file).into(node))
                                .keys())
                        .isEqualTo(Map.of(CREATED, 1L));
                return new Todo(old.title(), old.views() + 1, Set.of("new"), old.notes());
            });

            tags.add("new");
            assertThat(lists.get("k")).contains(new Todo(saved.title(), saved.views() + 1, tags, saved.notes()));
        }
    }

    @Test
    void deletedKeyThatIsCreatedBetweenTheReadAndTheWriteOfARestore_isKept() throws IOException {
        set("k", "/saved", "1");
        Store<byte[]> raw = store(node, "lists");
        SavedKey saved = new SavedKey("lists", "k", SavedKey.values(raw.get("k")));
        documents().delete("k");
        InvocationHandler overtaken = (proxy, method, arguments) -> {
            set("k", "/new", "1");
            return method.invoke(documents().async(), arguments);
        };
        @SuppressWarnings("unchecked")
        var documents = (AsyncStore<Document>)
                Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {AsyncStore.class}, overtaken);
        var target = new KeyRestore.Target(
                raw.async(),
                new KeyRestore.Documents(documents, 1),
                RequestOptions.needingPrimary(),
                MembershipMapper.restoreLimits(new Pace(node, Duration.ZERO).status()),
                Instant::now);

        assertThat(new KeyRestore(target, saved, false, false).attempt().join()).isEqualTo(KEPT);
        assertThat(documents().get("k").value().orElseThrow().children("")).containsExactly("new");
    }

    @Test
    void deletedCounterThatIsRestoredTwiceAtOnce_isReported() throws IOException {
        Runnable add = () -> documents()
                .update("k", old -> Optional.of(old.orElse(Document.EMPTY).add("/views", 100)));
        add.run();
        Backup.of(node).writeTo(file);
        documents().delete("k");

        restore.onProgress(progress -> documents().get("k").value().ifPresent(restored -> add.run()));

        assertThat(restore.into(node).problems()).singleElement().asString().startsWith("unsure lists/k");
    }

    @Test
    @Tag("deep")
    void restoreOnBothSidesOfANetworkPartition_countsOnce() throws IOException {
        try (LocalCluster three = cluster(3, "quorum.r", "1", "quorum.w", "1", "request.timeout", "4s")) {
            Store<Document> lists = three.node("a").store("lists", Document.CODEC, Document.RECONCILER);
            lists.update("k", old -> Optional.of(Document.EMPTY.add("/views", 10)), Option.w(3));
            Backup.of(three.node("a")).writeTo(file);
            lists.delete("k", Option.w(3));

            three.isolate("c");
            Throwable minority = catchThrowable(
                    () -> Restore.from(file).maxWait(Duration.ZERO).into(three.node("c")));
            Restore.from(file).into(three.node("a"));
            three.heal();

            assertThat(lists.get("k", Option.r(3)).value().orElseThrow().sum("/views"))
                    .isEqualTo(10);
            assertThat(minority).isInstanceOf(UnavailableException.class);
        }
    }

    @Test
    void damageThatIsWrittenAgain_isReported_butAnAddIsNot() throws IOException {
        Store<byte[]> raw = store(node, "lists");
        raw.put("plain", bytes("good"));
        set("field", "/list", "[1]");
        set("counted", "/list", "[1]");
        Backup.of(node).writeTo(file);
        raw.put("plain", bytes("bad"));
        List.of("field", "counted", "new").forEach(key -> set(key, "/list", "[666]"));
        ReadResult<byte[]> plain = raw.get("plain");

        Restore.Summary done = restore.onProgress(progress -> {
                    if (raw.get("new").siblings().isEmpty()) {
                        raw.put("plain", bytes("bad, and more"), plain.context());
                        List.of("field", "new").forEach(key -> set(key, "/list", "[666,2]"));
                        documents().update("counted", old -> old.map(found -> found.add("/views", 1)));
                    }
                })
                .into(node);

        assertThat(done.keys()).containsEntry(REPLACED, 1L);
        assertThat(done.problems())
                .map(line -> line.substring(0, line.indexOf(':')))
                .containsExactlyInAnyOrder("unsure lists/plain", "unsure lists/field", "unsure lists/new");
    }

    @Test
    void whatNoChangeOfFieldsCanRepair_isRestoredToo() throws IOException {
        Store<byte[]> raw = store(node, "lists");
        List.of("garbled", "expiring").forEach(key -> set(key, "/a", "x".repeat(600)));
        Map<String, Set<String>> saved = Contents.of(node, "lists");
        Backup.of(node).writeTo(file);
        documents().update("expiring", old -> old, Option.expiresAt(Instant.parse("2999-01-01T00:00:00Z")));
        raw.put("garbled", bytes("?"));

        assertThat(restore.into(node).keys()).isEqualTo(Map.of(REPLACED, 2L));
        assertThat(Contents.of(node, "lists")).isEqualTo(saved);
    }

    private Store<Document> documents() {
        return node.store("lists", Document.CODEC, Document.RECONCILER);
    }

    private void set(String key, String path, String value) {
        documents().update(key, old -> Optional.of(old.orElse(Document.EMPTY).set(path, value)));
    }
}

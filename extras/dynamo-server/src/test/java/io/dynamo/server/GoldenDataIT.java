package io.dynamo.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.Dynamo;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.admin.ClusterAdmin;
import io.dynamo.api.admin.StoreQuorum;
import io.dynamo.api.admin.StoreView;
import io.dynamo.api.cart.AddWinsCart;
import io.dynamo.backup.Backup;
import io.dynamo.backup.Restore;
import io.dynamo.internal.Library;
import io.dynamo.json.Counters;
import io.dynamo.json.Id;
import io.dynamo.json.Records;
import io.dynamo.json.Sum;
import io.dynamo.testsupport.Frozen;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Starts this build on the data directories that each release has written, and restores that release's backup.
 * {@code -Dgolden.write=true} adds the files of the current version, and never replaces any.
 */
class GoldenDataIT {
    private static final Path GOLDEN = Path.of("src/test/resources/golden");
    private static final String DIRECTORIES = "directories.zip";
    private static final String BACKUP = "backup.jsonl.gz";
    private static final String CONTEXT = "context.txt";

    private static final DynamoConfig CONFIG =
            DynamoConfig.empty().with("cluster.partitions", 8).with("request.timeout", "10s");
    private static final StoreQuorum QUORUM = new StoreQuorum("notes", 2, 1, 2);
    private static final String LARGE = "blob".repeat(4_000);
    private static final Instant PAST = Instant.parse("2020-01-01T00:00:00Z");
    private static final Instant FUTURE = Instant.parse("9000-01-01T00:00:00Z");

    record Player(String name, @Sum long coins, Set<String> badges) {}

    record Task(@Id String id, @Sum int votes) {}

    record Board(List<String> log, List<Task> tasks) {}

    private static final Board BOARD =
            new Board(List.of("b", "c", "a", "b"), List.of(new Task("y", 3), new Task("x", 1)));

    @BeforeAll
    static void currentVersion_hasItsFiles(@TempDir Path data) throws IOException {
        Path release = GOLDEN.resolve(Frozen.name(Library.VERSION));
        if (Boolean.getBoolean("golden.write") && !Files.exists(release)) {
            write(Files.createDirectories(release), data);
        }
        assertThat(List.of(DIRECTORIES, BACKUP))
                .as("the files of this version; add them with -Dgolden.write=true")
                .allSatisfy(file -> assertThat(release.resolve(file)).exists());
    }

    @ParameterizedTest
    @MethodSource("directories")
    void nodes_onTheDirectoriesOfARelease_keepTheirClusterAndData(Path golden, @TempDir Path data) throws IOException {
        Frozen.unzip(golden, data);
        try (LocalCluster cluster = open(2, data)) {
            for (DynamoNode node : cluster.nodes()) {
                assertThat(node.health().ready()).as("%s", node.health()).isTrue();
                assertThat(node.admin().members().members())
                        .extracting(ClusterAdmin.Member::id)
                        .containsExactly("a", "b");
                assertThat(node.admin().members().quorum("notes")).isEqualTo(QUORUM);
                assertContents(node);
            }
            DynamoNode node = cluster.node("b");
            assertUpdatesCount(node);

            // Only the cluster that signed this context accepts it. It has seen the first sibling alone.
            notes(node).put("siblings", "three", Context.fromToken(Files.readString(data.resolve(CONTEXT))));
            assertThat(notes(node).get("siblings").siblings()).containsExactlyInAnyOrder("two", "three");
        }
    }

    @ParameterizedTest
    @MethodSource("backups")
    void backup_ofARelease_isRestored(Path golden) throws IOException {
        try (DynamoNode node = DynamoNode.open(CONFIG)) {
            assertThat(Restore.from(golden).into(node).problems()).isEmpty();

            assertContents(node);
            assertUpdatesCount(node);
        }
    }

    private static void assertContents(Dynamo node) {
        assertThat(node.admin().stores())
                .extracting(StoreView::name)
                .containsExactlyInAnyOrder("notes", "flags", "players", "visits", "boards", "carts");
        assertThat(notes(node).keys()).containsExactlyInAnyOrder("siblings", "{alice}1");
        assertThat(notes(node).get("siblings").siblings()).containsExactlyInAnyOrder("one", "two");
        assertThat(notes(node).get("deleted").value()).isEmpty();
        assertThat(notes(node).get("expired").value()).isEmpty();
        assertThat(notes(node).get("{alice}1").value()).contains("lasting");
        assertThat(notes(node).get("{alice}1").expiresAt()).contains(FUTURE);
        assertThat(flags(node).get("mode").value()).contains("on");
        assertThat(flags(node).get("large").value()).contains(LARGE);
        assertThat(players(node).get("alice")).contains(new Player("Alice", 5, Set.of("founder")));
        assertThat(visits(node).get("home")).isEqualTo(42);
        assertThat(boards(node).get("team")).contains(BOARD);
        assertThat(carts(node).get("alice").value()).contains(AddWinsCart.of(Map.of("book", 2, "pen", 5)));
    }

    private static void assertUpdatesCount(Dynamo node) {
        players(node).update("alice", old -> new Player("Alicia", old.coins() + 2, Set.of("veteran")));
        visits(node).add("home", 1);

        assertThat(players(node).get("alice")).contains(new Player("Alicia", 7, Set.of("veteran")));
        assertThat(visits(node).get("home")).isEqualTo(43);

        Board changed = new Board(List.of("b", "d", "c", "b"), List.of(new Task("x", 2), new Task("z", 0)));
        boards(node).put("team", changed);
        assertThat(boards(node).get("team")).contains(changed);
    }

    private static void write(Path release, Path data) throws IOException {
        try (LocalCluster cluster = open(1, data)) {
            DynamoNode a = cluster.node("a");
            DynamoNode b = cluster.add();
            notes(a).put("siblings", "one", Context.none());
            Files.writeString(
                    data.resolve(CONTEXT), notes(a).get("siblings").context().toToken());
            a.admin().change(QUORUM).toCompletableFuture().join();
            notes(b).put("siblings", "two", Context.none());
            notes(a).put("deleted", "gone");
            notes(a).put("{alice}1", "lasting", Option.expiresAt(FUTURE));
            flags(a).put("mode", "off");
            flags(a).put("large", LARGE);
            players(a).put("alice", new Player("Alice", 3, Set.of("founder", "novice")));
            visits(a).add("home", 40);
            carts(a).update(
                            "alice",
                            none -> Optional.of(AddWinsCart.EMPTY.add("book", 2).set("pen", 4)));
            boards(a).put("team", new Board(List.of("b", "a", "b"), List.of(new Task("x", 1), new Task("y", 1))));
        }
        // The restart turns the log into table and blob files. The following writes stay in the log.
        try (LocalCluster cluster = open(2, data)) {
            DynamoNode b = cluster.node("b");
            notes(b).delete("deleted");
            notes(b).put("expired", "gone", Option.expiresAt(PAST));
            flags(b).put("mode", "on");
            players(b).update("alice", old -> new Player(old.name(), old.coins() + 2, Set.of("founder")));
            visits(b).add("home", 2);
            carts(b).update("alice", old -> old.map(cart -> cart.add("pen", 1)));
            boards(b).put("team", BOARD);
            Backup.of(b).writeTo(release.resolve(BACKUP));
        }
        Frozen.zip(data, release.resolve(DIRECTORIES));
    }

    private static LocalCluster open(int nodes, Path data) {
        return DynamoNode.local(nodes, CONFIG.with("storage.engine", "rocksdb").with("storage.rocksdb.path", data));
    }

    private static Store<String> notes(Dynamo node) {
        return node.store("notes", Codec.utf8(), Reconciler.siblings());
    }

    private static Store<String> flags(Dynamo node) {
        return node.store("flags", Codec.utf8(), Reconciler.lastWriteWins());
    }

    private static Records<Player> players(Dynamo node) {
        return Records.open(node, "players", new Player("", 0, Set.of()));
    }

    private static Records<Board> boards(Dynamo node) {
        return Records.open(node, "boards", new Board(List.of(), List.of()));
    }

    private static Store<AddWinsCart> carts(Dynamo node) {
        return node.store("carts", AddWinsCart.CODEC, AddWinsCart.RECONCILER);
    }

    private static Counters visits(Dynamo node) {
        return Counters.open(node, "visits");
    }

    static Stream<Path> directories() throws IOException {
        return Files.walk(GOLDEN).filter(file -> file.endsWith(DIRECTORIES));
    }

    static Stream<Path> backups() throws IOException {
        return Files.walk(GOLDEN).filter(file -> file.endsWith(BACKUP));
    }
}

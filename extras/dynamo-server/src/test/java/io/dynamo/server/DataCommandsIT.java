package io.dynamo.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.admin.StoreView;
import io.dynamo.client.DynamoClient;
import io.dynamo.core.embedded.EmbeddedNode;
import io.dynamo.json.Counters;
import io.dynamo.json.Indexed;
import io.dynamo.json.Records;
import io.dynamo.server.CommandLineCluster.Run;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs put, get, delete and scan in this JVM. Each test has stores of its own. */
@Timeout(120)
@Tag("deep")
class DataCommandsIT {

    private static CommandLineCluster cluster;
    private static DynamoNode node;

    @BeforeAll
    static void open() {
        cluster = CommandLineCluster.open(1, DynamoConfig.empty());
        node = cluster.nodes().node("a");
    }

    @AfterAll
    static void close() {
        cluster.close();
    }

    @Test
    void key_isWrittenReplacedListedAndDeleted() {
        assertThat(cluster.run("put notes todo/1 tea"))
                .satisfies(first -> assertThat(first.err()).startsWith("creating store notes"));
        assertThat(cluster.run("put notes todo/1 Köln")).isEqualTo(done(""));
        assertThat(cluster.run("put notes done/1 milk")).isEqualTo(done(""));

        assertThat(cluster.run("get notes todo/1")).isEqualTo(done("Köln"));
        assertThat(cluster.run("scan notes todo")).isEqualTo(done("todo/1\tKöln\n"));
        assertThat(cluster.run("scan --keys notes done")).isEqualTo(done("done/1\n"));
        assertThat(cluster.run("stores").out().lines())
                .contains("(any other name)  n = 3, r = 2, w = 2", "notes  n = 3, r = 2, w = 2, mode = siblings");

        assertThat(cluster.run("delete notes todo/1")).isEqualTo(done(""));
        assertThat(cluster.run("scan --keys notes")).isEqualTo(done("done/1\n"));
        assertFailed("get notes todo/1", 3, "notes/todo/1 not found");
        assertFailed("delete notes todo/1", 3, "notes/todo/1 not found");
    }

    @ParameterizedTest
    @ValueSource(strings = {"get mistyped k", "delete mistyped k", "scan mistyped", "watch mistyped k"})
    void store_thatDoesNotExist_isNotFound_andNotCreated(String line) {
        assertFailed(line, 3, "store mistyped does not exist");
        assertThat(node.admin().stores()).extracting(StoreView::name).doesNotContain("mistyped");
    }

    @Test
    void find_listsExactMatches_withAndWithoutTheIndex() {
        record User(@Indexed String email, @Indexed Set<Integer> teams) {}
        try (DynamoClient client = DynamoClient.connect(
                DynamoConfig.empty().with("client.seeds", cluster.seed()).with("client.timeout", "10s"))) {
            Records<User> users = Records.open(client, "users", new User("", Set.of()));
            users.put("ada", new User("ada@x", Set.of(1, 7)));
            users.put("other", new User("ADA@x", Set.of(77)));
            String ada = "ada\t{\"email\":\"ada@x\",\"teams\":[1,7]}\n";

            assertThat(users.find("teams", 7).map(Map.Entry::getKey)).containsExactly("ada");
            assertThat(users.count("")).isEqualTo(2);
            assertThat(cluster.run("find users email ada@x")).isEqualTo(done(ada));
            assertThat(cluster.run("find --json users teams 77").out())
                    .startsWith("{\"key\":\"other\"")
                    .hasLineCount(1);

            assertThat(cluster.run("drop-index users teams")).isEqualTo(done("Dropped the index of users by teams.\n"));
            assertThat(cluster.run("find users teams 7")).isEqualTo(done(ada));
            assertThat(users.find("teams", 7)).hasSize(1);
            assertFailed("drop-index users teams", 3, "store users has no index of teams; it has email");
            assertThat(cluster.run("find users emial ada@x").err()).contains("has no index of emial");
        }
    }

    @Test
    void drop_needsForce_freesTheSpace_andLetsARunningClientDefineTheStoreAnew() {
        try (DynamoClient client = DynamoClient.connect(
                DynamoConfig.empty().with("client.seeds", cluster.seed()).with("client.timeout", "10s"))) {
            Store<String> old = client.store("copy", Codec.utf8(), Reconciler.siblings());
            old.put("k", "x".repeat(500_000), Context.none());
            long bytes = ((EmbeddedNode) node).storageStats().get("bytes");

            assertThat(cluster.run("plan drop copy").out()).contains("Needs --force", "copy would lose all its keys");
            assertThat(cluster.run("drop copy").err()).contains("refused unless forced");
            assertThat(old.keys()).containsExactly("k");
            var dropped = cluster.run("drop copy --force");
            assertThat(dropped.exitCode()).isZero();
            assertThat(dropped.out()).startsWith("Dropped store copy");

            assertFailed("scan copy", 3, "store copy does not exist");
            assertThat(((EmbeddedNode) node).storageStats().get("bytes")).isLessThan(bytes - 490_000);
            assertThat(client.store("copy", Codec.utf8(), Reconciler.lastWriteWins())
                            .keys())
                    .isEmpty();
            assertThatThrownBy(() -> old.get("k")).hasMessageContaining("defined with mode = lww");
        }
    }

    @Test
    void bytes_passUnharmed_andAreEscapedInAList() {
        node.store("photos", Codec.bytes(), Reconciler.lastWriteWins());
        byte[] bytes = {0, 'a', '\n', '\\', '\t', (byte) 0xff};
        ByteArrayOutputStream out = new ByteArrayOutputStream();

        assertThat(CommandLineCluster.dynamo("put photos @home - --connect " + cluster.seed(), bytes, out))
                .isEqualTo(done(""));
        cluster.run("get photos @home", out);

        assertThat(out.toByteArray()).isEqualTo(bytes);
        assertThat(cluster.run("scan photos")).isEqualTo(done("@home\t\\x00a\\n\\\\\\t\\xff\n"));
    }

    @Test
    void siblings_areToldApart_andReplacedTogether() {
        Store<String> drinks = node.store("drinks", Codec.utf8(), Reconciler.siblings());
        drinks.put("k", "tea", Context.none());
        drinks.put("k", "milk", Context.none());
        List<String> siblings = drinks.get("k").siblings();

        assertFailed("get drinks k", 1, "--sibling 1  " + siblings.get(0) + "\n  --sibling 2  " + siblings.get(1));
        assertFailed("get drinks k --sibling 3", 1, "choose one");
        assertThat(cluster.run("get drinks k --sibling 2")).isEqualTo(done(siblings.get(1)));
        assertThat(cluster.run("scan drinks").out().lines()).containsExactlyInAnyOrder("k\ttea", "k\tmilk");

        cluster.run("put drinks k water");
        assertThat(drinks.get("k").siblings()).containsExactly("water");
    }

    @Test
    void records_showAsJson_andAreNotMixedWithText() {
        Counters likes = Counters.open(node, "likes");
        likes.add("post", 7);

        assertThat(cluster.run("get likes post")).isEqualTo(done("{\"count\":7}\n"));
        assertThat(cluster.run("scan likes")).isEqualTo(done("post\t{\"count\":7}\n"));
        assertFailed("put likes post 8", 1, "store likes holds records");
        assertFailed("put likes other 8", 1, "store likes holds records");

        ByteArrayOutputStream raw = new ByteArrayOutputStream();
        cluster.run("get --raw likes post", raw);
        CommandLineCluster.dynamo(
                "put --raw likes copy - --connect " + cluster.seed(), raw.toByteArray(), new ByteArrayOutputStream());
        assertThat(List.of(likes.get("post"), likes.get("other"), likes.get("copy")))
                .containsExactly(7L, 0L, 7L);
    }

    @Test
    void plainValues_areRefusedForRecords_evenWhileTheStoreIsEmpty(@TempDir Path directory) throws IOException {
        Counters.open(node, "embedded");
        Counters.open(node, "filled").add("k", 1);
        try (DynamoClient client = DynamoClient.connect(cluster.seed())) {
            Counters.open(client, "remote");
        }
        node.store("plain", Codec.utf8(), Reconciler.siblings());
        Path lines = Files.writeString(directory.resolve("lines"), """
                {"store":"plain","key":"k","values":[{"text":"{\\"count\\":8}"}]}
                """);
        Path backup = directory.resolve("backup");
        assertThat(cluster.run("restore --no-verify " + lines).exitCode()).isZero();
        cluster.run("backup --store plain --output " + backup);

        for (String name : List.of("embedded", "remote", "filled")) {
            String into = " --store plain --overwrite --into " + name;
            assertFailed("put " + name + " k {\"count\":8}", 1, "holds records");
            assertFailed("restore --no-verify " + lines + into, 1, "holds records");
            assertFailed("restore " + backup + into, 1, "holds records");
            assertThat(Counters.open(node, name).get("k")).isEqualTo(name.equals("filled") ? 1 : 0);
        }

        cluster.run("drop remote --force");
        assertThat(cluster.run("put remote k text").exitCode()).isZero();
        cluster.run("drop plain --force");
        Counters.open(node, "plain");
        assertFailed("restore " + backup, 1, "holds records");
    }

    @Test
    void list_showsAsAnArrayInItsOrder() {
        record Rolls(List<Integer> all) {}
        Records.open(node, "rolls", new Rolls(List.of())).put("k", new Rolls(List.of(6, 1, 6)));

        assertThat(cluster.run("get rolls k")).isEqualTo(done("{\"all\":[6,1,6]}\n"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void put_keepsTheExpiry_unlessItSetsOne(boolean isLww) {
        String name = "invitations-" + isLww;
        Store<String> store =
                node.store(name, Codec.utf8(), isLww ? Reconciler.lastWriteWins() : Reconciler.siblings());
        store.put("k", "editr", Option.expiresAfter(Duration.ofHours(1)));
        Instant end = store.get("k").expiresAt().orElseThrow();

        assertThat(cluster.run("put " + name + " k editor")).isEqualTo(done(""));
        assertThat(store.get("k").siblings()).containsExactly("editor");
        assertThat(cluster.run("get --expiry " + name + " k")).isEqualTo(done(end + "\n"));

        cluster.run("put " + name + " k editor --expires-after 2d");
        assertThat(store.get("k").expiresAt().orElseThrow())
                .isBetween(end.plus(Duration.ofHours(47)), end.plus(Duration.ofHours(48)));
        cluster.run("put " + name + " k editor --expires-after off");
        assertThat(cluster.run("get --expiry " + name + " k")).isEqualTo(done("never\n"));
        assertFailed("put " + name + " k editor --expires-after 5", 2, "--expires-after 5; allowed");

        store.put("old", "gone", Option.expiresAt(Instant.now().minusSeconds(1)));
        cluster.run("put " + name + " old new");
        assertThat(cluster.run("get --expiry " + name + " old")).isEqualTo(done("never\n"));
    }

    @Test
    void put_ofEndlessInput_stopsAtTheLimit() {
        InputStream endless = new InputStream() {
            private int count;

            @Override
            public int read() {
                if (++count > 2 << 20) {
                    throw new AssertionError("read far beyond the limit");
                }
                return 'x';
            }
        };
        StringWriter err = new StringWriter();

        int exitCode = Main.commandLine(endless, new ByteArrayOutputStream())
                .setErr(new PrintWriter(err))
                .execute("put", "videos", "k", "-", "--connect", cluster.seed());

        assertThat(exitCode).isEqualTo(4);
        assertThat(err.toString()).contains("limits.value is 1048576 bytes");
        assertFailed("get videos k", 3, "not found");
    }

    @Test
    void controlCharacters_areEscapedInListsRecordsAndErrors() {
        record Profile(String name) {}
        node.store("texts", Codec.utf8(), Reconciler.siblings()).put("k\u009b", "é\033[2K\u202e");
        Records.open(node, "profiles", new Profile("")).put("k", new Profile("a\u009b\n"));

        assertThat(cluster.run("scan texts")).isEqualTo(done("k\\xc2\\x9b\té\\x1b[2K\\xe2\\x80\\xae\n"));
        assertThat(cluster.run("get profiles k")).isEqualTo(done("{\"name\":\"a\\u009b\\n\"}\n"));
        assertFailed("get texts a\033\nb", 3, "texts/a\\x1b\\nb not found");
    }

    @Test
    void argument_thatTheLocaleHasGarbled_isRefused() {
        assertFailed("put garbled K\uFFFDln v", 2, "LC_ALL=C.UTF-8");
        assertThat(node.admin().stores()).extracting(StoreView::name).doesNotContain("garbled");
    }

    private static Run done(String out) {
        return new Run(0, out, "");
    }

    private static void assertFailed(String line, int exitCode, String reason) {
        Run run = cluster.run(line);
        assertThat(run.exitCode()).as(run.toString()).isEqualTo(exitCode);
        assertThat(run.err()).contains(reason).doesNotContain("\tat ");
        assertThat(run.out()).isEmpty();
    }
}

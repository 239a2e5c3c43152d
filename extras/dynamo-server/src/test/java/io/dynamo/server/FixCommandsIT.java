package io.dynamo.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Claims;
import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.document.Document;
import io.dynamo.client.DynamoClient;
import io.dynamo.json.Counters;
import io.dynamo.json.Records;
import io.dynamo.json.Sum;
import io.dynamo.server.CommandLineCluster.Run;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs patch, increment and the option --json against three nodes on gRPC. Each test has stores of its own. */
@Timeout(120)
@Tag("deep")
class FixCommandsIT {
    record Player(String name, @Sum long coins, Set<String> tags, List<String> log) {}

    private static final Player INITIAL = new Player("", 0, Set.of(), List.of());
    private static final Option IN_AN_HOUR = Option.expiresAfter(Duration.ofHours(1));

    private static CommandLineCluster cluster;
    private static DynamoNode node;

    @BeforeAll
    static void open() {
        cluster = CommandLineCluster.open(3, DynamoConfig.empty());
        node = cluster.nodes().node("a");
    }

    @AfterAll
    static void close() {
        cluster.close();
    }

    @Test
    void patch_mergesWithAnUpdateThatHasNotSeenIt_andKeepsTheExpiry() {
        Records<Player> players = Records.open(node, "players", INITIAL);
        players.update("k", _ -> new Player("Alcie", 100, Set.of("new"), List.of("one", "two")), IN_AN_HOUR);
        String expiry = cluster.run("get --expiry players k").out();
        Store<byte[]> raw = node.store("players", Codec.bytes(), Reconciler.siblings());
        var before = raw.get("k");

        // Put the application's update aside, so that the patch starts from the same state.
        players.update("k", old -> new Player(old.name(), 105, Set.of("new", "vip"), List.of("one", "two", "six")));
        var updated = raw.get("k");
        Option sameExpiry = Option.expiresAt(before.expiresAt().orElseThrow());
        raw.put("k", before.siblings().getFirst(), updated.context(), sameExpiry);
        assertThat(cluster.run(
                        "patch players k {\"name\":\"Alice\",\"coins\":70,\"tags\":[\"old\"],\"log\":[\"two\"]}"))
                .isEqualTo(done("{\"coins\":70,\"log\":[\"two\"],\"name\":\"Alice\",\"tags\":[\"old\"]}\n"));
        assertThat(cluster.run("get --expiry players k")).isEqualTo(done(expiry));
        raw.put("k", updated.siblings().getFirst(), before.context(), sameExpiry);

        assertThat(raw.get("k").siblings()).hasSize(2);
        assertThat(players.get("k")).contains(new Player("Alice", 75, Set.of("old", "vip"), List.of("two", "six")));
        assertThat(cluster.run("get --json players k").out()).containsOnlyOnce("\"record\"");
    }

    @Test
    void patch_refusesWhatItCannotChange() {
        Records<Player> players = Records.open(node, "refusing", INITIAL);
        players.put("k", new Player("Alice", 1, Set.of(), List.of()));
        players.put("gone", INITIAL);
        players.delete("gone");

        assertFailed("patch refusing k {\"name\":1}", 1, "/name is a string");
        assertFailed("patch refusing k {\"tags\":[\"vip\"]}", 1, "add --force");
        assertFailed("patch refusing other {}", 3, "refusing/other not found");
        assertFailed("patch refusing gone {}", 3, "refusing/gone not found");
        assertFailed("patch mistyped k {}", 3, "store mistyped does not exist");
        assertThat(withInput("patch refusing k -", " ".repeat(2 << 20)).err()).contains("allowed: 1048576 bytes");

        assertThat(withInput("patch --force refusing k -", "{\"tags\": [\"vip\"]}\n")
                        .exitCode())
                .isZero();
        assertThat(players.get("k")).contains(new Player("Alice", 1, Set.of("vip"), List.of()));
    }

    @Test
    void putAndPatch_refuseAClaim() {
        Claims names = Claims.open(node, "names");
        assertThat(names.claim("ann", "one")).isTrue();

        assertFailed("put names ann two", 1, "names/ann is a claim");
        assertFailed("put names ann two --expires-after 1h", 1, "names/ann is a claim");
        assertFailed("patch names ann {}", 1, "names/ann is a claim");

        assertThat(names.owner("ann")).contains("one");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void putAndImport_refuseAStoreOfClaims_evenAnEmptyOne(boolean isEmpty) {
        String store = "claims-" + isEmpty;
        try (DynamoClient client = DynamoClient.connect(cluster.seed())) {
            Claims names = Claims.open(client, store);
            if (!isEmpty) {
                names.claim("ann", "one");
            }
            String line = "{\"store\":\"" + store + "\",\"key\":\"cy\",\"values\":[{\"text\":\"two\"}]}\n";

            assertFailed("put " + store + " cy two", 1, "holds claims");
            Run restore = withInput("restore - --no-verify --overwrite --store " + store, line);

            assertThat(restore.exitCode()).isOne();
            assertThat(restore.err()).contains("holds claims");
            assertThat(names.owner("cy")).isEmpty();
        }
    }

    @Test
    void get_showsAClaimAsHeld_whileTheClusterAllowsForWrongClocks() {
        Claims seats = Claims.open(node, "late-seats");
        assertThat(seats.claim("1", "ann", Option.expiresAt(Instant.now().minusSeconds(1))))
                .isTrue();

        assertThat(cluster.run("get late-seats 1").out()).contains("\"owner\":\"ann\"");
        assertThat(seats.owner("1")).contains("ann");
    }

    @Test
    void getAndScan_showTheOwnerAndTheExpiryOfAClaim_orThatItIsFree() {
        Claims seats = Claims.open(node, "seats");
        seats.claim("{g}1", "ann\n");
        seats.claim("{g}2", "bob", Option.expiresAt(Instant.parse("2999-01-01T00:00:00Z")));
        seats.claim("{g}3", "cy");
        seats.release("{g}3", "cy");

        assertThat(cluster.run("scan seats {g}")).isEqualTo(done("""
                {g}1\t{"owner":"ann\\n","expiry":null}
                {g}2\t{"owner":"bob","expiry":"2999-01-01T00:00:00Z"}
                {g}3\t{"free":true}
                """));
        assertThat(cluster.run("get seats {g}3")).isEqualTo(done("{\"free\":true}\n"));
        assertThat(cluster.run("get --json seats {g}1").out())
                .contains("\"values\":[{\"claim\":{\"owner\":\"ann\\n\",\"expiry\":null}}]");
    }

    @Test
    void declaredSumOf0_isShown_andIsNoCounter() {
        record Page(@Sum long visits) {}
        Records<Page> pages = Records.open(node, "pages", new Page(0));
        pages.update("new", page -> page);
        pages.update("spent", _ -> new Page(7));
        pages.update("spent", _ -> new Page(0));
        Counters stock = Counters.open(node, "stock");
        stock.add("k", 2);
        stock.add("k", -2);

        assertThat(cluster.run("scan pages").out().lines())
                .hasSize(2)
                .allMatch(line -> line.endsWith("{\"visits\":0}"));
        assertThat(cluster.run("get stock k")).isEqualTo(done("{\"count\":0}\n"));
        assertFailed("increment pages spent 5", 1, "not counters");
    }

    @Test
    void increment_amongRecordsWhoseLastHasNoFields_isRefused() {
        Store<Document> pages = node.store("old-pages", Document.CODEC, Document.RECONCILER);
        pages.update("{g}1", _ -> Optional.of(Document.EMPTY.add("/visits", 7)));
        pages.update("{g}2", _ -> Optional.of(Document.EMPTY.renew("")));

        assertFailed("increment old-pages {g}2 5", 1, "not counters");
    }

    @Test
    void patch_addsAndRemovesTheEntriesOfAMap() {
        record Device(String name, Set<String> scopes) {}
        record User(
                Map<String, Boolean> flags,
                Map<String, Device> devices,
                @Sum Map<String, Long> owed) {}
        Records<User> users = Records.open(node, "users", new User(Map.of(), Map.of(), Map.of()));
        users.update(
                "k", _ -> new User(Map.of("dark", true), Map.of("stolen", new Device("A", Set.of())), Map.of("x", 1L)));
        String changes = """
                {"flags":{"beta":true},"devices":{"stolen":null,"new":{"name":"B","scopes":["read"]}},"owed":{"x":null,"y":2}}""";

        assertFailed("patch users k {\"flags\":{\"beta\":true}}", 1, "If /flags is a map, add --force");
        assertFailed("patch users k {\"devices\":{\"stolen\":null}}", 1, "If /devices is a map, add --force");
        assertFailed("patch --force users k {\"flags\":{\"beta\":\"on\"}}", 1, "/flags/beta is a boolean");
        assertFailed("patch --force users k {\"flgas\":{\"beta\":true}}", 1, "/flgas is not in the record");
        assertThat(cluster.run("patch --force users k " + changes).exitCode()).isZero();

        User patched = new User(
                Map.of("dark", true, "beta", true), Map.of("new", new Device("B", Set.of("read"))), Map.of("y", 2L));
        assertThat(users.get("k")).contains(patched);
        User changed = new User(Map.of(), Map.of("new", new Device("B", Set.of("read", "write"))), Map.of("y", 3L));
        assertThat(users.update("k", _ -> changed)).isEqualTo(changed);
        assertThat(users.get("k")).contains(changed);
    }

    @Test
    void restore_fromAPipe_keepsItsCopyInNoNamedFile() {
        Path temporary = Path.of(System.getProperty("java.io.tmpdir"));
        List<String> before = copiesIn(temporary);
        List<String> during = new ArrayList<>();
        InputStream pipe = new InputStream() {
            @Override
            public int read() {
                return -1;
            }

            @Override
            public int read(byte[] into, int offset, int length) {
                during.addAll(copiesIn(temporary));
                return -1;
            }
        };
        String[] args = {"restore", "-", "--no-verify", "--connect", cluster.seed()};

        assertThat(Main.commandLine(pipe, new ByteArrayOutputStream(), args).execute(args))
                .isZero();

        assertThat(during).isSubsetOf(before);
    }

    private static List<String> copiesIn(Path directory) {
        return List.of(directory.toFile().list((_, name) -> name.startsWith("dynamo-input")));
    }

    @Test
    void exactRestore_namesTheStoresThatTheBackupLacks(@TempDir Path directory) {
        Path file = directory.resolve("bob.jsonl.gz");
        assertThat(cluster.run("put earlier {bob}a one").exitCode()).isZero();
        assertThat(cluster.run("put unrelated k one").exitCode()).isZero();
        assertThat(cluster.run("backup --prefix {bob} --output " + file).exitCode())
                .isZero();
        String restore = "restore " + file + " --all-stores --exact";
        assertThat(cluster.run(restore).err()).doesNotContain("left unchanged");
        assertThat(cluster.run("put later {bob}x two").exitCode()).isZero();

        Run run = cluster.run(restore);

        assertThat(run.exitCode()).as(run.toString()).isZero();
        assertThat(run.err().lines()).contains("Stores that are not in the backup were left unchanged: later");
        assertThat(cluster.run("get later {bob}x").out()).startsWith("two");
    }

    @Test
    void scan_showsItsPrefixAsOptional() {
        assertThat(cluster.run("scan --help").out()).contains("[PREFIX]");
    }

    @Test
    void increment_addsAndSubtracts_andKeepsTheExpiry() {
        Counters likes = Counters.open(node, "likes");
        assertThat(cluster.run("increment likes first 2")).isEqualTo(done("2\n"));
        likes.add("k", 10, IN_AN_HOUR);
        String expiry = cluster.run("get --expiry likes k").out();

        assertThat(cluster.run("increment likes k -25")).isEqualTo(done("-15\n"));
        assertFailed("increment likes k " + Long.MAX_VALUE, 1, "would leave its range");
        assertFailed("increment likes k " + Long.MIN_VALUE, 1, "would leave its range");
        assertFailed("increment likes k 1.5", 2, "'1.5'");

        assertThat(likes.get("k")).isEqualTo(-15);
        assertThat(cluster.run("get --expiry likes k")).isEqualTo(done(expiry));
    }

    @Test
    void increment_whileANodeIsKilled_countsEachAmountAtMostOnce() {
        try (CommandLineCluster own = CommandLineCluster.open(3, DynamoConfig.empty())) {
            Counters hits = Counters.open(own.nodes().node("a"), "hits");
            hits.add("k", 1);
            // Each run adds to a digit of its own.
            List<CompletableFuture<Run>> runs = IntStream.rangeClosed(1, 8)
                    .mapToObj(digit -> CompletableFuture.supplyAsync(
                            () -> own.run("increment hits k 1" + "0".repeat(digit)), Thread::startVirtualThread))
                    .toList();
            CompletableFuture.anyOf(runs.toArray(CompletableFuture[]::new)).join();
            own.nodes().kill("b");
            List<Integer> exitCodes =
                    runs.stream().map(run -> run.join().exitCode()).toList();

            long total = hits.get("k");
            assertThat(exitCodes).contains(0);
            for (int exitCode : exitCodes) {
                total /= 10;
                assertThat(total % 10).isBetween(exitCode == 0 ? 1L : 0L, exitCode == 0 || exitCode == 5 ? 1L : 0L);
            }
        }
    }

    @Test
    void otherValues_areNeitherIncrementedNorPatched_andTheirStoreStaysPlain() {
        record Label(String count) {}
        Records.open(node, "others", INITIAL).put("k", new Player("Alice", 1, Set.of(), List.of()));
        Records.open(node, "labels", new Label("")).put("k", new Label("many"));
        cluster.run("put notes k {\"count\":1}");

        assertFailed("increment others k 1", 1, "not counters");
        assertFailed("increment others new 1", 1, "not counters");
        assertFailed("increment labels k 1", 1, "labels/k is not a counter");
        assertFailed("increment notes k 1", 1, "holds plain values");
        assertFailed("increment notes new 1", 1, "holds plain values");
        assertFailed("patch notes k {\"count\":2}", 1, "notes/k is a plain value");
        assertFailed("increment mistyped k 1", 3, "store mistyped does not exist");
        cluster.run("delete notes k");
        assertFailed("increment notes k 1", 1, "holds plain values");
        assertThat(cluster.run("put notes k tea")).isEqualTo(done(""));
        assertThat(node.store("others", Document.CODEC, Document.RECONCILER).keys())
                .containsExactly("k");
    }

    @Test
    void json_hasTheKeyAllSiblingsAndTheExpiry() {
        Store<byte[]> store = node.store("mixed", Codec.bytes(), Reconciler.siblings());
        Instant end = Instant.parse("2999-01-01T00:00:00Z");
        store.put("{g}\"\t", "é\\\n\0\u009b".getBytes(UTF_8), Context.none(), Option.expiresAt(end));
        store.put("{g}two", new byte[] {(byte) 0xff}, Context.none());
        store.put("{g}two", new byte[0], Context.none());
        String two = cluster.run("get --json mixed {g}two").out();

        assertThat(two)
                .isIn(
                        "{\"key\":\"{g}two\",\"values\":[{\"base64\":\"/w==\"},{\"text\":\"\"}],\"expiry\":null}\n",
                        "{\"key\":\"{g}two\",\"values\":[{\"text\":\"\"},{\"base64\":\"/w==\"}],\"expiry\":null}\n");
        assertThat(cluster.run("scan --json mixed {g}"))
                .isEqualTo(done(
                        "{\"key\":\"{g}\\\"\\u0009\",\"values\":[{\"text\":\"é\\\\\\n\\u0000\\u009b\"}],\"expiry\":\""
                                + end + "\"}\n" + two));
        assertFailed("get --json mixed none", 3, "not found");
        assertFailed("get --json --raw mixed k", 2, "cannot be combined");
        assertFailed("scan --json --keys mixed", 2, "cannot be combined");
    }

    @Test
    void numbers_passThroughJqAndBack_withEveryDigit(@TempDir Path directory) throws IOException {
        record Order(long id, double weight, int items) {}
        Shell shell = new Shell(directory);
        shell.assume("jq --version");
        Records<Order> orders = Records.open(node, "orders", new Order(0, 0, 0));
        orders.put("k", new Order(Long.MAX_VALUE - 1, 2.0, 1));
        Files.writeString(
                directory.resolve("line"), cluster.run("scan --json orders").out());

        shell.run("jq -r '.values[0].record.id' line > id; jq '.values[0].record | .items += 1' line > patch");

        assertThat(directory.resolve("id")).hasContent("9223372036854775806");
        assertThat(withInput("patch orders k -", Files.readString(directory.resolve("patch")))
                        .exitCode())
                .isZero();
        assertThat(orders.get("k")).contains(new Order(Long.MAX_VALUE - 1, 2.0, 2));
    }

    private static Run withInput(String line, String input) {
        return CommandLineCluster.dynamo(
                line + " --connect " + cluster.seed(), input.getBytes(UTF_8), new ByteArrayOutputStream());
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

package io.dynamo.server;

import static java.util.stream.Collectors.toMap;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.Dynamo;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Entry;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.Watch;
import io.dynamo.api.WriteId;
import io.dynamo.api.admin.StoreDrop;
import io.dynamo.api.cart.AddWinsCart;
import io.dynamo.backup.Backup;
import io.dynamo.backup.Restore;
import io.dynamo.client.DynamoClient;
import io.dynamo.json.Counters;
import io.dynamo.json.Id;
import io.dynamo.json.Records;
import io.dynamo.json.Sum;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Makes every kind of public call through a client. {@link UpgradeIT} runs this program in rounds, alternately with the
 * old and the new jars, so it may use only the API that both have. A round checks what the previous one has left: its
 * data, its context token and its backup. It then changes all data, and leaves the same for the next round.
 *
 * <p>The arguments are the address of a node, and the number of the round, starting at 1.
 */
final class PublicCalls {
    /** Each kind of key fills several pages of a scan. */
    private static final int KEYS = 600;

    private static final String GROUP = "{group}";
    private static final Instant EXPIRY = Instant.parse("9000-01-01T00:00:00Z");
    private static final Path TOKEN = Path.of("context.txt");
    private static final Path BACKUP = Path.of("backup.jsonl.gz");
    private static final List<String> STORES = List.of("texts", "flags", "players", "visits", "baskets");

    record Goal(@Id int id, @Sum int votes) {}

    record Player(String name, @Sum long coins, Set<String> badges, Map<String, Integer> scores, List<Goal> goals) {
        static final Player NEW = new Player("", 0, Set.of(), Map.of(), List.of());

        static Player after(int round) {
            List<Goal> goals = IntStream.rangeClosed(1, round)
                    .mapToObj(id -> new Goal(id, round))
                    .toList();
            return new Player("name " + round, round, Set.of("badge " + round), Map.of("round", round), goals);
        }
    }

    private final Store<String> texts;
    private final Store<String> flags;
    private final Records<Player> players;
    private final Counters visits;
    private final Store<AddWinsCart> baskets;

    private PublicCalls(Dynamo dynamo, String suffix) {
        texts = dynamo.store("texts" + suffix, Codec.utf8(), Reconciler.siblings());
        flags = dynamo.store("flags" + suffix, Codec.utf8(), Reconciler.lastWriteWins());
        players = Records.open(dynamo, "players" + suffix, Player.NEW);
        visits = Counters.open(dynamo, "visits" + suffix);
        baskets = dynamo.store("baskets" + suffix, AddWinsCart.CODEC, AddWinsCart.RECONCILER);
    }

    public static void main(String[] args) throws Exception {
        int round = Integer.parseInt(args[1]);
        DynamoConfig config = DynamoConfig.of(Map.of("client.seeds", args[0], "client.timeout", "20s"));
        try (DynamoClient client = DynamoClient.connect(config)) {
            PublicCalls calls = new PublicCalls(client, "");
            if (round > 1) {
                calls.check(round - 1);
                String suffix = "-restored-" + round;
                for (String store : STORES) {
                    Restore restore = Restore.from(BACKUP).store(store).as(store + suffix);
                    expect(
                            "problems of a restore",
                            List.of(),
                            restore.into(client).problems());
                }
                new PublicCalls(client, suffix).check(round - 1);
                STORES.forEach(store -> drop(client, store + suffix));
            }
            calls.writeWhileWatching(round);
            calls.check(round);
            Files.deleteIfExists(BACKUP);
            Backup.of(client).writeTo(BACKUP);
            expect("members", 3, client.admin().members().members().size());
            expect("serving", true, client.health().serving());
        }
    }

    private static void drop(Dynamo dynamo, String store) {
        dynamo.admin()
                .change(StoreDrop.of(store).forced())
                .toCompletableFuture()
                .join();
    }

    private void writeWhileWatching(int round) throws Exception {
        CompletableFuture<Void> keySeen = new CompletableFuture<>();
        CompletableFuture<Void> groupSeen = new CompletableFuture<>();
        try (Watch key = players.watch("alice", player -> {
                    if (player.equals(Optional.of(Player.after(round)))) {
                        keySeen.complete(null);
                    }
                });
                Watch group = texts.watchGroup(GROUP + "59", (name, read) -> {
                    if (read.siblings().equals(List.of(text(name, round)))) {
                        groupSeen.complete(null);
                    }
                })) {
            write(round);
            CompletableFuture.allOf(keySeen, groupSeen).get(1, TimeUnit.MINUTES);
        }
    }

    private void write(int round) throws IOException {
        // The baseline's blocking putAll has another return type, so only the asynchronous one links to both builds.
        texts.async()
                .putAll(texts(round).entrySet().stream())
                .toCompletableFuture()
                .join();

        // The token of the previous round replaces exactly the siblings that it has seen.
        Context seen = round == 1 ? Context.none() : Context.fromToken(Files.readString(TOKEN));
        WriteId id = new WriteId(System.currentTimeMillis(), round);
        texts.put("siblings", "left " + round, seen, Option.writeId(id));
        texts.put("siblings", "left " + round, seen, Option.retryOf(id));
        Context written = texts.put("siblings", "right " + round, seen).context();
        Files.writeString(
                TOKEN, texts.get("siblings", Option.session(written)).context().toToken());

        flags.put("large", ("round " + round).repeat(5_000), Option.expiresAt(EXPIRY));
        flags.async().put("flag " + round, "on").toCompletableFuture().join();
        flags.delete("flag " + (round - 1));

        players.update("alice", old -> Player.after(round));
        players.put("bob " + round, Player.after(round));
        players.delete("bob " + (round - 1));
        Stream<Map.Entry<String, Player>> imported = Stream.of(Map.entry("carol", Player.after(round)));
        players.async().putAll(imported).toCompletableFuture().join();
        visits.add("home", 1);

        baskets.update(
                "alice",
                old -> Optional.of(old.orElse(AddWinsCart.EMPTY)
                        .add("book", 1)
                        .set("pen", round)
                        .add("item " + round, 1)
                        .remove("item " + (round - 1))));
        baskets.update("paid", old -> Optional.of(old.orElse(AddWinsCart.EMPTY).add("book", 1)));
        baskets.delete("paid", baskets.get("paid").context());
    }

    private void check(int round) {
        Map<String, String> all = texts(round);
        List<String> group =
                all.keySet().stream().filter(key -> key.startsWith(GROUP)).toList();
        List<String> keys = new ArrayList<>(all.keySet());
        keys.add("siblings");
        expect("keys", keys.stream().sorted().toList(), texts.keys().sorted().toList());
        expect(
                "scan",
                keys.stream().sorted().toList(),
                texts.scan("").map(Entry::key).sorted().toList());
        expect("scan of a group", group, texts.scan(GROUP).map(Entry::key).toList());
        expect(
                "continued scan",
                group.subList(1, KEYS),
                texts.scan(GROUP, Option.after(group.get(0))).map(Entry::key).toList());
        Map<String, String> read = new TreeMap<>();
        texts.getAll(all.keySet())
                .reads()
                .forEach((key, result) -> read.put(key, result.value().orElseThrow()));
        expect("getAll", all, read);
        expect(
                "siblings",
                List.of("left " + round, "right " + round),
                texts.get("siblings").siblings().stream().sorted().toList());

        expect("flags", List.of("flag " + round, "large"), flags.keys().sorted().toList());
        expect(
                "large value",
                Optional.of(("round " + round).repeat(5_000)),
                flags.get("large", Option.r(3)).value());
        expect("expiry", Optional.of(EXPIRY), flags.get("large").expiresAt());

        Player player = Player.after(round);
        expect(
                "records",
                Map.of("alice", player, "bob " + round, player, "carol", player),
                players.scan("").collect(toMap(Map.Entry::getKey, Map.Entry::getValue)));
        expect("counter", (long) round, visits.get("home"));
        expect(
                "cart",
                Map.of("book", round, "pen", round, "item " + round, 1),
                baskets.get("alice").value().orElseThrow().items());
        expect("paid cart", Optional.empty(), baskets.get("paid").value());
    }

    private static Map<String, String> texts(int round) {
        return new TreeMap<>(IntStream.range(0, KEYS)
                .boxed()
                .flatMap(number -> Stream.of("key " + number, GROUP + number))
                .collect(toMap(Function.identity(), key -> text(key, round))));
    }

    private static String text(String key, int round) {
        return key + " in round " + round;
    }

    private static void expect(String what, Object expected, Object found) {
        if (!Objects.equals(expected, found)) {
            throw new AssertionError(
                    String.format(Locale.ROOT, "%s: expected %.300s, but found %.300s", what, expected, found));
        }
    }
}

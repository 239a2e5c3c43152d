package io.dynamo.server;

import static org.awaitility.Awaitility.await;

import io.dynamo.api.Claims;
import io.dynamo.api.Codec;
import io.dynamo.api.Dynamo;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Entry;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.cart.AddWinsCart;
import io.dynamo.json.Counters;
import io.dynamo.json.Id;
import io.dynamo.json.Records;
import io.dynamo.json.Sum;
import io.dynamo.proto.NodeStatus;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Opens the cluster and the stores of the frozen data, and describes their values as text. */
final class FrozenStores {
    static final String DIRECTORIES = "directories.zip";
    static final String BACKUP = "backup.jsonl.gz";
    /** The backup of the keys that begin with {@link #PREFIX}. The oldest release has none. */
    static final String PREFIX_BACKUP = "backup-prefix.jsonl.gz";

    static final String PREFIX = "{south}merged-";
    /** One line for each key, as {@link #describe} returned it in the release that wrote the data. */
    static final String CONTENTS = "contents.txt";

    /** One line for each claimed key, as {@link #describeClaim} returned it. The oldest release has none. */
    static final String CLAIMS = "claims.txt";

    static final String ABSENT = "absent";
    static final List<String> NAMES = List.of("notes", "flags", "visits", "players", "boards", "orders", "carts");

    // Hints must be delivered in the same way however old the frozen data is.
    static final DynamoConfig CONFIG = DynamoConfig.empty()
            .with("cluster.partitions", 8)
            .with("request.timeout", "10s")
            .with("hints.max-age", "off");

    record Player(String name, @Sum long coins, Set<String> badges) {
        static final Player NEW = new Player("", 0, Set.of());

        Player plus(long amount) {
            return new Player(name, coins + amount, badges);
        }

        @Override
        public String toString() {
            return "name=" + name + " coins=" + coins + " badges=" + new TreeSet<>(badges);
        }
    }

    record Task(@Id String id, @Sum int votes) {
        @Override
        public String toString() {
            return id + ":" + votes;
        }
    }

    record Board(List<String> log, List<Task> tasks) {
        static final Board NEW = new Board(List.of(), List.of());
        private static final int LOG_MAX = 3;

        /** Appends to the log, which is a capped list. */
        Board append(String line) {
            List<String> all = new ArrayList<>(log);
            all.add(line);
            return new Board(all.subList(Math.max(0, all.size() - LOG_MAX), all.size()), tasks);
        }

        @Override
        public String toString() {
            return "log=" + log + " tasks=" + tasks;
        }
    }

    record Address(String city, String street) {
        @Override
        public String toString() {
            return city + "/" + street;
        }
    }

    /** Has fields that belong together, and nested records, so that a merge of a put with another call shows. */
    record Order(int amount, String currency, String note, Map<String, Address> addresses) {
        static final Order NEW = new Order(0, "", "", Map.of());

        Order withNote(String text) {
            return new Order(amount, currency, text, addresses);
        }

        @Override
        public String toString() {
            return amount + currency + " note=" + note + " addresses=" + new TreeMap<>(addresses);
        }
    }

    final Store<String> notes;
    final Store<String> flags;
    final Counters visits;
    final Records<Player> players;
    final Records<Board> boards;
    final Records<Order> orders;
    final Store<AddWinsCart> carts;
    final Claims names;
    private final Dynamo node;

    FrozenStores(Dynamo node) {
        this.node = node;
        notes = node.store("notes", Codec.utf8(), Reconciler.siblings());
        flags = node.store("flags", Codec.utf8(), Reconciler.lastWriteWins());
        visits = Counters.open(node, "visits");
        players = Records.open(node, "players", Player.NEW);
        boards = Records.open(node, "boards", Board.NEW);
        orders = Records.open(node, "orders", Order.NEW);
        carts = node.store("carts", AddWinsCart.CODEC, AddWinsCart.RECONCILER);
        names = Claims.open(node, "names");
    }

    /** Starts three nodes with N = 2, whose reads and writes need the given number of replicas. */
    static LocalCluster open(Path data, int quorum) {
        return DynamoNode.local(
                3,
                CONFIG.with("storage.rocksdb.path", data)
                        .with("quorum.n", 2)
                        .with("quorum.r", quorum)
                        .with("quorum.w", quorum)
                        .with("quorum.pr", quorum == 1 ? 0 : quorum)
                        .with("quorum.pw", quorum == 1 ? 0 : quorum));
    }

    /** Waits until all nodes are ready, and have delivered their hints. */
    static void awaitHandoff(LocalCluster cluster) {
        await("hinted handoff")
                .atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofMillis(20))
                .until(() -> {
                    // Only the status of the whole cluster lists the hints.
                    List<NodeStatus> nodes = cluster.node("a")
                            .admin()
                            .status()
                            .toCompletableFuture()
                            .join()
                            .getNodesList();
                    return nodes.size() == cluster.nodes().size()
                            && nodes.stream().allMatch(FrozenStores::isSettled);
                });
    }

    private static boolean isSettled(NodeStatus node) {
        return node.getReady()
                && !node.getCountingHints()
                && node.getHintsList().stream().allMatch(hints -> hints.getCount() == 0);
    }

    /** Returns the line of {@link #CONTENTS} for a key: store, key, value and expiry time. */
    String describe(String store, String key) {
        Optional<?> value = switch (store) {
            case "notes" ->
                Optional.of(notes.get(key).siblings().stream().sorted().toList())
                        .filter(siblings -> !siblings.isEmpty());
            case "flags" -> flags.get(key).value();
            case "visits" -> Optional.of(visits.get(key)).filter(count -> count != 0);
            case "players" -> players.get(key);
            case "boards" -> boards.get(key);
            case "orders" -> orders.get(key);
            case "carts" -> carts.get(key).value().map(AddWinsCart::items);
            default -> throw new IllegalArgumentException(store);
        };
        return store + " " + key + " " + value.map(Object::toString).orElse(ABSENT)
                + expiry(store, key).map(end -> " until " + end).orElse("");
    }

    /** Returns the line of {@link #CLAIMS} for a key: store, key and owner. */
    String describeClaim(String key) {
        return "names " + key + " " + names.owner(key).orElse(ABSENT);
    }

    Optional<Instant> expiry(String store, String key) {
        return bytes(store).get(key).expiresAt();
    }

    /** Returns the store and the key of everything that a scan finds. */
    List<String> scan() {
        return NAMES.stream()
                .flatMap(store -> bytes(store).scan("").map(Entry::key).map(key -> store + " " + key))
                .toList();
    }

    private Store<byte[]> bytes(String store) {
        return node.store(
                store, Codec.bytes(), store.equals("flags") ? Reconciler.lastWriteWins() : Reconciler.siblings());
    }
}

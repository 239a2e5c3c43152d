package io.dynamo.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dynamo.api.Claims;
import io.dynamo.api.Context;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Option;
import io.dynamo.api.cart.AddWinsCart;
import io.dynamo.api.inspect.LocalRecord;
import io.dynamo.api.inspect.NodeInspector;
import io.dynamo.backup.Backup;
import io.dynamo.server.FrozenStores.Address;
import io.dynamo.server.FrozenStores.Board;
import io.dynamo.server.FrozenStores.Order;
import io.dynamo.server.FrozenStores.Player;
import io.dynamo.server.FrozenStores.Task;
import io.dynamo.testsupport.Frozen;
import java.io.IOException;
import java.nio.file.Files;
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

/**
 * Writes the frozen data of a release: the directories of a cluster that was stopped during a network partition, and
 * the backup and the contents of that cluster after it has recovered. Node c is on one side, a and b are on the other.
 *
 * <p>The prefix of a key says where its versions are:
 *
 * <ul>
 *   <li>{@link #MERGED}: both sides wrote in an earlier partition, and both replicas have all versions.
 *   <li>{@link #SPLIT}: both sides wrote in the last partition, and each replica has only the versions of its side.
 *   <li>{@link #HINTED}: c wrote as a fallback node, and no primary replica has the write.
 * </ul>
 */
final class FrozenDataWriter {
    // The primary replicas of the first group of keys are c and a, and those of the second are a and b.
    private static final String MERGED = FrozenStores.PREFIX;
    private static final String SPLIT = "{south}split-";
    private static final String HINTED = "{far}hinted-";

    private static final Option LATE = Option.expiresAt(Instant.parse("9000-01-01T00:00:00Z"));
    private static final Option LATER = Option.expiresAt(Instant.parse("9001-02-03T04:05:06.789Z"));
    private static final Option NO_PRIMARY = Option.pr(0);
    private static final Duration SHORT_LIFETIME = Duration.ofSeconds(8);
    private static final Player ALICE = new Player("Alice", 100, Set.of("founder", "novice"));
    private static final Order ORDER =
            new Order(100, "EUR", "first", Map.of("home", new Address("Bonn", "A"), "work", new Address("Ulm", "B")));

    /** The races of whole calls with edits, each named by its earlier and its later call. */
    private static final List<String> RACES =
            List.of("put-put", "put-edit", "edit-put", "recreate-edit", "edit-recreate", "recreate-put");

    private static final List<String> CLAIMED =
            List.of("held", "held-until", "passed-on", "released", "expired", "expired-after-a-release");

    /** The record of the first key expires with its claim, and that of the second stays. */
    private static final List<String> EXPIRED_CLAIMS = List.of("expired", "expired-after-a-release");

    private final Set<String> keys = new TreeSet<>();

    private FrozenDataWriter() {}

    /** Writes the files into a new folder, and works in an empty one. */
    static void write(Path folder, Path scratch) throws IOException {
        FrozenDataWriter writer = new FrozenDataWriter();
        try (LocalCluster cluster = FrozenStores.open(scratch, 2)) {
            writer.writeWhileHealthy(cluster);
        }
        try (LocalCluster cluster = FrozenStores.open(scratch, 1)) {
            writer.writeAndHeal(cluster);
        }
        // The restarts have turned the logs into table files. The following writes stay in the logs.
        Instant expired;
        try (LocalCluster cluster = FrozenStores.open(scratch, 1)) {
            expired = writer.writeAndStop(cluster);
        }
        Frozen.zip(scratch, Files.createDirectories(folder).resolve(FrozenStores.DIRECTORIES));
        try (LocalCluster cluster = FrozenStores.open(scratch, 2)) {
            FrozenStores.awaitHandoff(cluster);
            Backup.of(cluster.node("a")).writeTo(folder.resolve(FrozenStores.BACKUP));
            Backup.of(cluster.node("a")).prefix(MERGED).writeTo(folder.resolve(FrozenStores.PREFIX_BACKUP));
            await().atMost(SHORT_LIFETIME.multipliedBy(2))
                    .until(() -> Instant.now().isAfter(expired));
            FrozenStores stores = new FrozenStores(cluster.node("a"));
            Files.writeString(folder.resolve(FrozenStores.CONTENTS), writer.describe(stores));
            // A claim outlasts its end by twice clock.skew-max.
            await().atMost(Duration.ofMinutes(2))
                    .pollInterval(Duration.ofSeconds(1))
                    .until(() -> EXPIRED_CLAIMS.stream()
                            .allMatch(key -> stores.names.owner(key).isEmpty()));
            Files.write(
                    folder.resolve(FrozenStores.CLAIMS),
                    CLAIMED.stream().map(stores::describeClaim).toList());
        }
    }

    private String describe(FrozenStores stores) {
        StringBuilder text = new StringBuilder();
        for (String store : FrozenStores.NAMES) {
            keys.forEach(key -> text.append(stores.describe(store, key)).append('\n'));
        }
        return text.toString();
    }

    private void writeWhileHealthy(LocalCluster cluster) {
        FrozenStores.awaitHandoff(cluster);
        FrozenStores a = new FrozenStores(cluster.node("a"));
        FrozenStores b = new FrozenStores(cluster.node("b"));
        NodeInspector ring = NodeInspector.of(cluster.node("a"));
        assertThat(ring.place("notes", SPLIT).preferenceList()).endsWith("b");
        assertThat(ring.place("notes", HINTED).preferenceList()).endsWith("c");

        create(a, "plain");
        change(b, "plain", "b", 1);
        create(a, "deleted");
        delete(b, "deleted");
        create(a, "expiry-set", LATE);
        create(a, "expiry-inherited", LATE);
        change(b, "expiry-inherited", "b", 1);
        create(a, "expiry-removed", LATE);
        change(b, "expiry-removed", "b", 1, Option.neverExpires());
        create(a, "recreated");
        delete(b, "recreated");
        change(a, "recreated", "a", 1);
        for (String prefix : List.of(MERGED, SPLIT)) {
            for (String name :
                    List.of("siblings", "deleted", "delete-first", "delete-last", "replaced", "expiry-set-once")) {
                create(a, prefix + name);
            }
            RACES.forEach(name -> create(a, prefix + name));
            create(a, prefix + "expiry-inherited", LATE);
            create(a, prefix + "expiry-extended", LATE);
        }
        create(a, HINTED + "changed");
        create(a, HINTED + "deleted");
    }

    private void writeAndHeal(LocalCluster cluster) {
        partition(cluster);
        writeOnBothSides(cluster, MERGED);
        cluster.heal();
        FrozenStores.awaitHandoff(cluster);
        // Reads would also repair the replicas, but they may replace siblings with their merge.
        NodeInspector c = NodeInspector.of(cluster.node("c"));
        c.compareNow(c.place("notes", MERGED).partition()).toCompletableFuture().join();
        for (String id : List.of("a", "c")) {
            assertThat(stored(cluster, id, "players", MERGED + "siblings").versions())
                    .hasSize(2);
        }
    }

    /** Returns the time at which the short-lived values expire. */
    private Instant writeAndStop(LocalCluster cluster) {
        FrozenStores c = new FrozenStores(cluster.node("c"));
        Context seen = c.notes.get(HINTED + "deleted").context();
        Context seenCart = c.carts.get(HINTED + "deleted").context();
        Context seenFlag = c.flags.get(HINTED + "deleted").context();
        FrozenStores.awaitHandoff(cluster);
        claim(c.names);
        partition(cluster);
        writeOnBothSides(cluster, SPLIT);

        create(c, HINTED + "new", NO_PRIMARY);
        create(c, HINTED + "expiring", NO_PRIMARY, LATE);
        change(c, HINTED + "changed", "c", 1, NO_PRIMARY);
        // Counters and records have no delete with a context, so they keep this key.
        c.notes.delete(HINTED + "deleted", seen);
        c.carts.delete(HINTED + "deleted", seenCart);
        c.flags.delete(HINTED + "deleted", seenFlag);

        Instant expired = Instant.now().plus(SHORT_LIFETIME);
        for (String key : List.of(SPLIT + "expired", HINTED + "expired")) {
            create(c, key, NO_PRIMARY, Option.expiresAt(expired));
        }
        change(c, SPLIT + "expired", "c", 1);
        for (String store : FrozenStores.NAMES) {
            assertThat(stored(cluster, "c", store, HINTED + "new").hintFor()).isNotEmpty();
            assertThat(stored(cluster, "a", store, HINTED + "new").versions()).isEmpty();
            assertThat(stored(cluster, "b", store, HINTED + "new").versions()).isEmpty();
            assertThat(stored(cluster, "c", store, SPLIT + "deleted").versions())
                    .singleElement()
                    .matches(version -> version.value().isEmpty(), "a tombstone");
            assertThat(stored(cluster, "a", store, SPLIT + "deleted").versions())
                    .singleElement()
                    .matches(version -> version.value().isPresent(), "a value");
        }
        cluster.kill("c");
        return expired;
    }

    private static void claim(Claims names) {
        for (String key : List.of("held", "passed-on", "released", "expired-after-a-release")) {
            assertThat(names.claim(key, "alice")).isTrue();
            if (!key.equals("held")) {
                names.release(key, "alice");
            }
        }
        assertThat(names.claim("held-until", "alice", LATE)).isTrue();
        assertThat(names.claim("passed-on", "bob")).isTrue();
        for (String key : EXPIRED_CLAIMS) {
            assertThat(names.claim(key, "bob", Option.expiresAfter(SHORT_LIFETIME)))
                    .isTrue();
        }
    }

    private static void partition(LocalCluster cluster) {
        FrozenStores.awaitHandoff(cluster);
        cluster.isolate("c");
        await().atMost(Duration.ofMinutes(1))
                .until(() -> cluster.node("c").health().missing().size() == 2
                        && cluster.node("a").health().missing().size() == 1);
    }

    private void writeOnBothSides(LocalCluster cluster, String prefix) {
        FrozenStores a = new FrozenStores(cluster.node("a"));
        FrozenStores c = new FrozenStores(cluster.node("c"));
        for (String name : List.of("siblings", "expiry-inherited", "created-twice")) {
            change(a, prefix + name, "a", 1);
            change(c, prefix + name, "c", 10);
        }
        delete(c, prefix + "deleted");
        delete(c, prefix + "delete-first");
        change(a, prefix + "delete-first", "a", 1);
        change(a, prefix + "delete-last", "a", 1);
        delete(c, prefix + "delete-last");
        delete(c, prefix + "replaced");
        a.players.put(prefix + "replaced", new Player("Bob", 7, Set.of("guest")));
        a.boards.put(prefix + "replaced", new Board(List.of("two", "one"), List.of(new Task("y", 7))));
        for (String name : List.of("expiry-set-once", "expiry-extended")) {
            change(a, prefix + name, "a", 1, LATER);
            change(c, prefix + name, "c", 10);
        }
        for (String name : RACES) {
            String[] calls = name.split("-", 2);
            call(calls[0], a, prefix + name, "a", 1);
            call(calls[1], c, prefix + name, "c", 10);
        }
        put(a, prefix + "put-twice-as-new", "a", 1);
        put(c, prefix + "put-twice-as-new", "c", 10);
    }

    private void call(String name, FrozenStores stores, String key, String writer, int amount) {
        switch (name) {
            case "edit" -> change(stores, key, writer, amount);
            case "put" -> put(stores, key, writer, amount);
            case "recreate" -> {
                delete(stores, key);
                put(stores, key, writer, amount);
            }
            default -> throw new IllegalArgumentException(name);
        }
    }

    /** Puts the key in every store of records. The two writers change different fields of the order. */
    private void put(FrozenStores stores, String key, String writer, int amount) {
        keys.add(key);
        stores.players.put(key, new Player("Alice", amount, Set.of("founder", "put-by-" + writer)));
        stores.boards.put(key, new Board(List.of("one", "put-by-" + writer), List.of(new Task("y", amount))));
        stores.orders.put(
                key,
                writer.equals("a")
                        ? new Order(100, "USD", "first", Map.of("home", new Address("Bonn", "put-by-a")))
                        : new Order(120, "EUR", "first", ORDER.addresses()));
    }

    /** Writes the key in every store. */
    private void create(FrozenStores stores, String key, Option... options) {
        keys.add(key);
        stores.notes.update(key, none -> Optional.of("first"), options);
        writeFlag(stores, key, "first", options);
        stores.visits.add(key, 100, options);
        stores.players.update(key, none -> ALICE, options);
        List<Task> tasks = List.of(new Task("x", 100), new Task("y", 200));
        stores.boards.update(key, none -> new Board(List.of("one", "two", "one"), tasks), options);
        stores.orders.update(key, none -> ORDER, options);
        stores.carts.update(key, none -> Optional.of(AddWinsCart.of(Map.of("book", 2, "pen", 100))), options);
    }

    /** Updates the key in every store, in a way that shows the writer. */
    private void change(FrozenStores stores, String key, String writer, int amount, Option... options) {
        keys.add(key);
        stores.notes.update(key, old -> Optional.of("by-" + writer), options);
        writeFlag(stores, key, "by-" + writer, options);
        stores.visits.add(key, amount, options);
        stores.players.update(key, old -> changed(old, writer).plus(amount), options);
        stores.boards.update(key, old -> changed(old, writer, amount), options);
        stores.orders.update(key, old -> changed(old, writer), options);
        stores.carts.update(
                key,
                old -> Optional.of(old.orElse(AddWinsCart.EMPTY)
                        .remove("book")
                        .add("pen", amount)
                        .set("by-" + writer, 1)),
                options);
    }

    /** In a last-write-wins store, an update always needs a primary replica. */
    private static void writeFlag(FrozenStores stores, String key, String value, Option... options) {
        List<Option> others = new ArrayList<>(List.of(options));
        if (others.remove(NO_PRIMARY)) {
            stores.flags.put(key, value, others.toArray(Option[]::new));
        } else {
            stores.flags.update(key, old -> Optional.of(value), options);
        }
    }

    private static Player changed(Player old, String writer) {
        Set<String> badges = new TreeSet<>(old.badges());
        badges.remove("novice");
        badges.add("by-" + writer);
        return new Player("by-" + writer, old.coins(), badges);
    }

    /** Sets the note, removes one address, and adds another. */
    private static Order changed(Order old, String writer) {
        Map<String, Address> addresses = new TreeMap<>(old.addresses());
        addresses.remove("home");
        addresses.put("by-" + writer, new Address("Kiel", writer));
        return new Order(old.amount(), old.currency(), "by-" + writer, addresses);
    }

    /** Appends to the capped list, votes for all tasks, and inserts a task before them. */
    private static Board changed(Board old, String writer, int amount) {
        List<Task> tasks = new ArrayList<>(List.of(new Task("by-" + writer, 1)));
        old.tasks().forEach(task -> tasks.add(new Task(task.id(), task.votes() + amount)));
        return new Board(old.log(), tasks).append("by-" + writer);
    }

    private static void delete(FrozenStores stores, String key) {
        stores.notes.delete(key);
        stores.flags.delete(key);
        stores.visits.delete(key);
        stores.players.delete(key);
        stores.boards.delete(key);
        stores.orders.delete(key);
        stores.carts.delete(key);
    }

    private static LocalRecord stored(LocalCluster cluster, String id, String store, String key) {
        return NodeInspector.of(cluster.node(id))
                .record(store, key)
                .toCompletableFuture()
                .join();
    }
}

package io.dynamo.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.cart.AddWinsCart;
import io.dynamo.backup.Backup;
import io.dynamo.backup.Restore;
import io.dynamo.internal.Library;
import io.dynamo.server.FrozenStores.Board;
import io.dynamo.server.FrozenStores.Order;
import io.dynamo.server.FrozenStores.Player;
import io.dynamo.testsupport.Frozen;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that this build reads the data of {@link FrozenDataWriter} as the release that wrote it did, and can change
 * every key. {@code -Dgolden.write=true} adds the files of the current version, and never replaces any.
 */
class FrozenDataIT {
    private static final String RELEASES = "io.dynamo.testsupport.Frozen#folders";

    /** A line of the contents. */
    private record Line(String store, String key, String value) {
        static Line parse(String text) {
            String[] parts = text.split(" ", 3);
            return new Line(parts[0], parts[1], parts[2]);
        }

        boolean isAbsent() {
            return value.equals(FrozenStores.ABSENT);
        }
    }

    @BeforeAll
    static void currentVersion_hasItsFiles(@TempDir Path scratch) throws IOException {
        Path release = Frozen.folder(Frozen.name(Library.VERSION));
        if (Boolean.getBoolean("golden.write") && !Files.exists(release)) {
            FrozenDataWriter.write(release, scratch);
        }
        assertThat(release)
                .as("the files of this version; add them with -Dgolden.write=true")
                .exists();
    }

    @ParameterizedTest
    @MethodSource(RELEASES)
    void directories_ofARelease_keepEveryValueAndAcceptWrites(Path release, @TempDir Path data) throws IOException {
        assertDirectoriesOpen(release, data);
    }

    @ParameterizedTest
    @MethodSource(RELEASES)
    void backup_ofARelease_restoresEveryValueAndAcceptsWrites(Path release) throws IOException {
        List<String> contents = Files.readAllLines(release.resolve(FrozenStores.CONTENTS));
        try (DynamoNode node = DynamoNode.open(FrozenStores.CONFIG.with("storage.engine", "memory"))) {
            Restore.Summary restored =
                    Restore.from(release.resolve(FrozenStores.BACKUP)).into(node);
            FrozenStores stores = new FrozenStores(node);

            assertThat(restored.problems()).isEmpty();
            assertContents(stores, contents);
            contents.forEach(line -> assertWritable(stores, Line.parse(line)));
            assertClaims(stores, release);
        }
    }

    @ParameterizedTest
    @MethodSource("releasesWithAPrefixBackup")
    void backup_withAPrefix_replacesOnlyItsKeys(Path release) throws IOException {
        Path backup = release.resolve(FrozenStores.PREFIX_BACKUP);
        List<String> contents = Files.readAllLines(release.resolve(FrozenStores.CONTENTS)).stream()
                .filter(line -> Line.parse(line).key().startsWith(FrozenStores.PREFIX))
                .toList();
        try (DynamoNode node = DynamoNode.open(FrozenStores.CONFIG.with("storage.engine", "memory"))) {
            FrozenStores stores = new FrozenStores(node);
            stores.notes.put("outside", "stays");
            stores.notes.put(FrozenStores.PREFIX + "newer", "goes");

            Restore.Summary restored = Restore.from(backup).allStores().exact().into(node);

            assertThat(restored.problems()).isEmpty();
            assertThat(Backup.prefixOf(backup)).contains(FrozenStores.PREFIX);
            assertContents(
                    stores,
                    Stream.concat(contents.stream(), Stream.of("notes outside [stays]"))
                            .toList());
        }
    }

    static Stream<Path> releasesWithAPrefixBackup() throws IOException {
        return Frozen.folders().stream().filter(release -> Files.exists(release.resolve(FrozenStores.PREFIX_BACKUP)));
    }

    /** Keeps the writer working until the next release needs it. */
    @Test
    @Tag("nightly")
    void directories_ofThisBuild_keepEveryValueAndAcceptWrites(@TempDir Path temporary) throws IOException {
        FrozenDataWriter.write(temporary.resolve("release"), temporary.resolve("scratch"));

        assertDirectoriesOpen(temporary.resolve("release"), temporary.resolve("data"));
    }

    private static void assertDirectoriesOpen(Path release, Path data) throws IOException {
        List<String> contents = Files.readAllLines(release.resolve(FrozenStores.CONTENTS));
        Frozen.unzip(release.resolve(FrozenStores.DIRECTORIES), data);
        List<String> changed;
        try (LocalCluster cluster = FrozenStores.open(data, 2)) {
            FrozenStores.awaitHandoff(cluster);
            FrozenStores stores = new FrozenStores(cluster.node("a"));

            assertContents(stores, contents);
            contents.forEach(line -> assertWritable(stores, Line.parse(line)));
            assertClaims(stores, release);
            changed = read(stores, contents);
        }
        try (LocalCluster cluster = FrozenStores.open(data, 2)) {
            FrozenStores.awaitHandoff(cluster);

            assertContents(new FrozenStores(cluster.node("c")), changed);
        }
    }

    private static void assertContents(FrozenStores stores, List<String> contents) {
        assertThat(read(stores, contents)).isNotEmpty().containsExactlyElementsOf(contents);
        assertThat(stores.scan())
                .containsExactlyInAnyOrderElementsOf(contents.stream()
                        .map(Line::parse)
                        .filter(line -> !line.isAbsent())
                        .map(line -> line.store() + " " + line.key())
                        .toList());
    }

    /** Checks that a held key refuses another owner until it is released, and that a free key accepts one. */
    private static void assertClaims(FrozenStores stores, Path release) throws IOException {
        Path file = release.resolve(FrozenStores.CLAIMS);
        if (!Files.exists(file)) {
            return;
        }
        for (String text : Files.readAllLines(file)) {
            Line line = Line.parse(text);
            assertThat(stores.describeClaim(line.key())).isEqualTo(text);
            if (!line.isAbsent()) {
                assertThat(stores.names.claim(line.key(), "new")).as(text).isFalse();
                stores.names.release(line.key(), line.value());
            }
            assertThat(stores.names.claim(line.key(), "new")).as(text).isTrue();
            assertThat(stores.names.owner(line.key())).as(text).contains("new");
        }
    }

    private static List<String> read(FrozenStores stores, List<String> contents) {
        return contents.stream()
                .map(Line::parse)
                .map(line -> stores.describe(line.store(), line.key()))
                .toList();
    }

    /** Checks that a write changes what it should, keeps the expiry time, and revives nothing that was deleted. */
    private static void assertWritable(FrozenStores stores, Line line) {
        String key = line.key();
        Optional<Instant> expiry = stores.expiry(line.store(), key);
        switch (line.store()) {
            case "notes" -> {
                // A put has no expiry to inherit.
                stores.notes.put(key, "new", stores.notes.get(key).context());
                assertThat(stores.notes.get(key).siblings()).as("%s", line).containsExactly("new");
                return;
            }
            case "flags" -> {
                stores.flags.update(key, old -> Optional.of("new"));
                assertThat(stores.flags.get(key).value()).as("%s", line).contains("new");
            }
            case "visits" -> {
                long count = stores.visits.get(key);
                stores.visits.add(key, 1_000);
                assertThat(stores.visits.get(key)).as("%s", line).isEqualTo(count + 1_000);
            }
            case "players" -> {
                Player player = stores.players.get(key).orElse(Player.NEW);
                stores.players.update(key, old -> new Player("new", old.coins(), old.badges()).plus(1_000));
                assertThat(stores.players.get(key))
                        .as("%s", line)
                        .contains(new Player("new", player.coins() + 1_000, player.badges()));
            }
            case "boards" -> {
                Board board = stores.boards.get(key).orElse(Board.NEW);
                stores.boards.update(key, old -> old.append("new"));
                assertThat(stores.boards.get(key)).as("%s", line).contains(board.append("new"));
            }
            case "orders" -> {
                Order order = stores.orders.get(key).orElse(Order.NEW);
                stores.orders.update(key, old -> old.withNote("new"));
                assertThat(stores.orders.get(key)).as("%s", line).contains(order.withNote("new"));
            }
            case "carts" -> {
                Map<String, Integer> items = new TreeMap<>(
                        stores.carts.get(key).value().orElse(AddWinsCart.EMPTY).items());
                items.merge("pen", 1_000, Integer::sum);
                items.remove("by-a");
                stores.carts.update(
                        key,
                        old -> Optional.of(
                                old.orElse(AddWinsCart.EMPTY).add("pen", 1_000).remove("by-a")));
                assertThat(stores.carts.get(key).value().orElseThrow().items())
                        .as("%s", line)
                        .isEqualTo(items);
            }
            default -> throw new IllegalArgumentException(line.toString());
        }
        assertThat(stores.expiry(line.store(), key)).as("expiry of %s", line).isEqualTo(expiry);
    }
}

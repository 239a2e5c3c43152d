package io.dynamo.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Claims;
import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.client.DynamoClient;
import io.dynamo.json.Indexed;
import io.dynamo.json.Records;
import io.dynamo.json.Sum;
import io.dynamo.server.CommandLineCluster.Run;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Erases a customer as the manual describes, and searches the raw files of three servers for what was deleted. */
@Tag("nightly")
class PurgeCommandIT {
    record Profile(@Indexed String name, Map<String, Integer> scores) {}

    record Ledger(@Sum Map<String, Long> owed) {}

    private static final String[] IDS = {"a", "b", "c"};
    private static final int FRAGMENT_CHARS = 12;

    private final Random random = new Random(1);
    private final List<String> secrets = new ArrayList<>();

    @TempDir
    Path directory;

    @Test
    void purge_namesAMemberThatIsDown_andThenLeavesNoDeletedKeyOrValueInAnyFile() throws IOException {
        Clocks clocks = new Clocks(directory);
        Stream.of(IDS).forEach(id -> clocks.set(id, Duration.ZERO));
        try (Processes cluster = new Processes(
                directory,
                clocks,
                "request.timeout=5s",
                "cluster.partitions=8",
                "tombstones.purge-interval=1s",
                "message.lifetime=5s")) {
            cluster.bootstrap(IDS);
            cluster.awaitReady();
            // With N = 2, the third server holds hints for a server that is down.
            assertThat(run(cluster, "quorum --store pairs 2 1 2")).returns(0, Run::exitCode);
            String kept = randomText(48) + randomText(20_000);
            try (DynamoClient client = connect(cluster)) {
                Store<String> notes = client.store("notes", Codec.utf8(), Reconciler.siblings());
                notes.put("bob/large", kept, Option.w(3));
                notes.put("alice/small", secret(), Option.w(3));
                notes.put("alice/large", secret() + randomText(20_000), Option.w(3));
                notes.put("alice/reused", secret(), Option.w(3));
                Records.open(client, "profiles", new Profile("", Map.of()))
                        .put("alice/" + secret(), new Profile(secret(), Map.of(secret(), 1)), Option.w(3));
                assertThat(client.admin().status().toCompletableFuture().join().getNodesList())
                        .anyMatch(node -> node.getIndexesCount() == 1);
                Claims.open(client, "emails").claim("alice/" + secret(), secret());
                notes.put("alice/" + secret(), "expiring", Option.expiresAfter(Duration.ofDays(1)));
                settleDebts(cluster, Records.open(client, "ledgers", new Ledger(Map.of())));
                cluster.kill("c");
                Store<String> pairs = client.store("pairs", Codec.utf8(), Reconciler.lastWriteWins());
                IntStream.range(0, 8).forEach(i -> pairs.put("alice/" + i, secret()));

                for (String store : List.of("notes", "profiles", "pairs", "emails")) {
                    Run deleted = run(cluster, "delete " + store + " --prefix alice/");
                    assertThat(deleted.out()).as(deleted.err()).startsWith("Deleted");
                }
                notes.put("alice/reused", "no tombstone is left");
            }
            Run blocked = run(cluster, "purge --wait --timeout 1s");
            assertThat(blocked.exitCode()).isEqualTo(1);
            assertThat(blocked.err()).contains("not purged after 1s: member c does not answer");

            // A restart turns the log into table and blob files.
            cluster.start("c");
            assertThat(filesWith(cluster, secrets))
                    .anyMatch(file -> file.endsWith(".log"))
                    .anyMatch(file -> file.endsWith(".sst"))
                    .anyMatch(file -> file.endsWith(".blob"));
            Stream.of(IDS).forEach(id -> clocks.set(id, Duration.ofMinutes(2))); // makes the tombstones due

            Run purged = run(cluster, "purge --wait --timeout 60s");

            assertThat(purged.exitCode()).as(purged.err()).isZero();
            assertThat(filesWith(cluster, secrets)).isEmpty();
            assertThat(filesWith(cluster, List.of(kept.substring(0, 48)))).hasSizeGreaterThanOrEqualTo(3);
            assertThat(run(cluster, "get ledgers shop").out()).isEqualTo("{\"owed\":{\"bob\":1}}\n");
            assertThat(run(cluster, "get notes bob/large").out()).startsWith(kept);
        }
    }

    /** Takes the entries of a map to 0: one that was put, and one to which two writers have added. */
    private void settleDebts(Processes cluster, Records<Ledger> ledgers) {
        String put = secret();
        String added = secret();
        ledgers.put("shop", new Ledger(Map.of(put, 5L, "bob", 1L)));
        ledgers.update("shop", _ -> new Ledger(Map.of(put, 5L, added, 5L, "bob", 1L)));
        try (DynamoClient other = connect(cluster)) {
            Records.open(other, "ledgers", new Ledger(Map.of()))
                    .update("shop", _ -> new Ledger(Map.of(put, 0L, added, 0L, "bob", 1L)));
        }
    }

    private static DynamoClient connect(Processes cluster) {
        return DynamoClient.connect(
                DynamoConfig.empty().with("client.seeds", cluster.address("a")).with("client.timeout", "10s"));
    }

    private static Run run(Processes cluster, String line) {
        return CommandLineCluster.dynamo("--connect " + cluster.address("a") + " " + line, new ByteArrayOutputStream());
    }

    private String secret() {
        secrets.add(randomText(48));
        return secrets.getLast();
    }

    /** LZ4 finds no repetition in random text, and so stores it as it is. */
    private String randomText(int chars) {
        byte[] bytes = new byte[chars * 3 / 4];
        random.nextBytes(bytes);
        return Base64.getEncoder().encodeToString(bytes);
    }

    /** Searches for fragments, in case that compression or the end of a block has split a value after all. */
    private static Set<String> filesWith(Processes cluster, List<String> values) throws IOException {
        List<String> fragments = values.stream()
                .flatMap(value -> IntStream.range(0, value.length() / FRAGMENT_CHARS)
                        .mapToObj(i -> value.substring(i * FRAGMENT_CHARS, (i + 1) * FRAGMENT_CHARS)))
                .toList();
        Set<String> found = new TreeSet<>();
        for (String id : IDS) {
            try (Stream<Path> files = Files.walk(cluster.data(id))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    if (fragments.stream().anyMatch(read(file)::contains)) {
                        found.add(file.toString());
                    }
                }
            }
        }
        return found;
    }

    private static String read(Path file) throws IOException {
        try {
            return Files.readString(file, StandardCharsets.ISO_8859_1);
        } catch (NoSuchFileException compacted) {
            return "";
        }
    }
}

package io.dynamo.tests.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.DynamoException;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Option;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.json.AsyncRecords;
import io.dynamo.json.Indexed;
import io.dynamo.json.Records;
import io.dynamo.testkit.internal.SimulationProfile;
import io.dynamo.testkit.internal.VirtualCluster;
import io.dynamo.testsupport.Tier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * {@code find} returns what a filtered scan returns, while three releases of an application write, members change, and
 * nodes, disks and links fail. The indexes are declared and dropped meanwhile. {@code -Dfind.first} and
 * {@code -Dfind.seeds} choose the seeds.
 */
@Tag("deep")
@Tag("nightly")
class FindSimTest extends GrowingCluster {
    private static final int ROUNDS_OF_FAULTS = 8;
    private static final int USERS = 48;
    private static final List<String> EMAILS = List.of("ada@x", "bob@x", "nobody");
    private static final List<String> TEAMS = List.of("red", "blue");

    private final IdentityHashMap<DynamoNode, AsyncRecords<User>> current = new IdentityHashMap<>();
    private final IdentityHashMap<DynamoNode, AsyncRecords<Unindexed>> previous = new IdentityHashMap<>();
    private final IdentityHashMap<DynamoNode, AsyncRecords<Oldest>> oldest = new IdentityHashMap<>();
    // A write of these keys has failed, so two reads may differ until the replicas have converged.
    private final Set<String> unsure = new TreeSet<>();
    private SplittableRandom random;
    private boolean isDeclared;
    private int compared;
    private int comparedDuringMoves;

    record User(@Indexed String email, @Indexed Set<String> teams, int age) {
        User {
            email = email.toLowerCase(Locale.ROOT);
        }
    }

    record Unindexed(String email, Set<String> teams, int age) {}

    record Oldest(int age) {}

    @Test
    @Timeout(3_600)
    void find_underFaultsAndMembershipChanges_returnsWhatAFilteredScanDoes() {
        long first = Long.getLong("find.first", Tier.size(1, 9));
        int seeds = Integer.getInteger("find.seeds", Tier.size(8, 300));
        List<String> failures = new ArrayList<>();
        LongStream.range(first, first + seeds)
                .takeWhile(_ -> failures.size() < 5)
                .forEach(seed -> {
                    try {
                        run(seed);
                    } catch (AssertionError e) {
                        failures.add("seed " + seed + ": " + e.getMessage());
                    }
                });
        System.out.println(compared + " look-ups were compared, " + comparedDuringMoves + " of them during a move");
        assertThat(failures).isEmpty();
        assertThat(compared).isGreaterThan(5 * seeds);
        assertThat(comparedDuringMoves).isPositive();
    }

    /** The build of an index meets a staged hint, whose commit then fails. */
    @Test
    void build_besideAFailedCommit_leavesNoEntryOver() {
        run(500_061);
    }

    private void run(long seed) {
        random = new SplittableRandom(seed);
        List.of(current, previous, oldest).forEach(Map::clear);
        unsure.clear();
        isDeclared = false;
        cluster = new VirtualCluster(
                seed,
                SimulationProfile.calm().with(profile(4 + random.nextInt(2), 3).shape()));
        cluster.members().enableChanges();
        assertThat(cluster.settle()).isTrue();
        int declaration = random.nextInt(4);
        writeConcurrently(USERS, () -> {});
        for (int round = 0; round < ROUNDS_OF_FAULTS; round++) {
            isDeclared |= round == declaration;
            writeConcurrently(16, this::startFault);
            running().forEach(id -> new IndexChecker(cluster, id).assertNoEntryIsMissing());
            if (isDeclared) {
                compare();
            }
            if (random.nextBoolean()) {
                cluster.heal();
            }
        }
        converge();
        EMAILS.forEach(email -> assertThat(
                        compare("email", email, user -> user.email().equals(email)))
                .isTrue());
        TEAMS.forEach(team -> assertThat(
                        compare("teams", team, user -> user.teams().contains(team)))
                .isTrue());
        for (String id : running()) {
            new IndexChecker(cluster, id).assertNoEntryIsMissing();
            new IndexChecker(cluster, id).assertNoEntryIsLeftOver();
        }
    }

    private void converge() {
        cluster.heal();
        awaitSettled();
        assertThat(cluster.settle()).isTrue();
        for (int user = 0; user < USERS; user++) {
            attempt(users(anyNode()).get("user-" + user, Option.r(3)));
        }
        cluster.run(Duration.ofSeconds(2));
        assertThat(running()).allMatch(id -> new IndexChecker(cluster, id).isComplete());
        unsure.clear();
    }

    private List<String> running() {
        return cluster.ids().stream().filter(id -> cluster.node(id) != null).toList();
    }

    private <T> T anyOf(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    private DynamoNode anyNode() {
        return Objects.requireNonNull(cluster.node(anyOf(running())));
    }

    private AsyncRecords<User> users(DynamoNode node) {
        return current.computeIfAbsent(
                node,
                _ -> Records.open(node, "users", new User("nobody", Set.of(), 0))
                        .async());
    }

    private void startFault() {
        String id = anyOf(running());
        boolean isWhole = running().size() == cluster.ids().size();
        boolean isStable = isWhole && cluster.members().areSettled();
        switch (random.nextInt(10)) {
            case 0 -> {
                if (running().size() > 2) {
                    cluster.crash(id);
                }
            }
            case 1 -> cluster.isolate(id);
            case 2 -> cluster.isolate(id, anyOf(running()));
            case 3 -> cluster.pause(id, Duration.ofMillis(300));
            case 4 -> {
                // One commit fails, and the next one of the same key may succeed.
                cluster.fillDisk(id, /* isFull= */ true);
                cluster.after(Duration.ofMillis(random.nextInt(1, 9)), () -> cluster.fillDisk(id, /* isFull= */ false));
            }
            case 5, 6 -> {
                if (isStable && cluster.ids().size() < 6) {
                    cluster.heal();
                    cluster.join();
                }
            }
            case 7, 8 -> {
                if (isStable && cluster.ids().size() > 3) {
                    var _ = cluster.members().change(anyOther(id), state -> state.leave(id));
                }
            }
            default -> {
                var stores = Objects.requireNonNull(cluster.core(id)).services().stores();
                if (stores.of("users").hasIndex("email")) {
                    stores.dropIndex("users", "email");
                    cluster.after(Duration.ofMillis(random.nextInt(50)), () -> stores.declareIndex("users", "email"));
                }
            }
        }
    }

    /** Starts writes a moment apart, runs an action among them, and waits until they have ended. */
    private void writeConcurrently(int count, Runnable action) {
        List<Map.Entry<String, CompletionStage<?>>> writes = new ArrayList<>();
        int actionAt = random.nextInt(count);
        String key = "";
        for (int i = 0; i < count; i++) {
            if (i == actionAt) {
                action.run();
            }
            key = i > 0 && random.nextInt(4) == 0 ? key : "user-" + random.nextInt(USERS);
            writes.add(Map.entry(key, write(anyNode(), key)));
            cluster.run(Duration.ofNanos(random.nextInt(2_000_000)));
        }
        writes.stream()
                .filter(write -> attempt(write.getValue().thenApply(_ -> true)).isEmpty())
                .forEach(write -> unsure.add(write.getKey()));
    }

    private CompletionStage<?> write(DynamoNode node, String key) {
        String email = random.nextBoolean() ? anyOf(EMAILS) : anyOf(EMAILS).toUpperCase(Locale.ROOT);
        String team = anyOf(TEAMS);
        AsyncRecords<Unindexed> old = previous.computeIfAbsent(
                node,
                _ -> Records.open(node, "users", new Unindexed("other", Set.of(), 0))
                        .async());
        return switch (random.nextInt(isDeclared ? 9 : 7)) {
            case 0 -> old.delete(key);
            case 1 ->
                oldest.computeIfAbsent(
                                node,
                                _ -> Records.open(node, "users", new Oldest(0)).async())
                        .put(key, new Oldest(random.nextInt(99)));
            case 2 -> old.put(key, new Unindexed(email, Set.of(team), 1), Option.expiresAfter(Duration.ofSeconds(1)));
            case 3 -> old.put(key, new Unindexed(email, Set.of(team), 2));
            case 4, 5 -> old.update(key, user -> new Unindexed(email, user.teams(), user.age()));
            case 6 -> old.update(key, user -> new Unindexed(user.email(), toggle(user.teams(), team), user.age()));
            default -> users(node).update(key, user -> new User(email, toggle(user.teams(), team), user.age()));
        };
    }

    private static Set<String> toggle(Set<String> teams, String team) {
        Set<String> changed = new HashSet<>(teams);
        if (!changed.remove(team)) {
            changed.add(team);
        }
        return changed;
    }

    private void compare() {
        String email = anyOf(EMAILS);
        String team = anyOf(TEAMS);
        compare("email", email, user -> user.email().equals(email));
        compare("teams", team, user -> user.teams().contains(team));
    }

    /**
     * Compares a look-up with the scans before and after it, for the keys on which these agree. Returns false if a scan
     * has failed.
     */
    private boolean compare(String field, String value, Predicate<User> filter) {
        AsyncRecords<User> users = users(anyNode());
        boolean isMoving = cluster.members().latest().phase() != ClusterState.Phase.STABLE;
        var before = attempt(users.scan("", Integer.MAX_VALUE));
        var found = attempt(users.find(field, value, Integer.MAX_VALUE));
        var after = attempt(users.scan("", Integer.MAX_VALUE));
        if (before.isEmpty() || after.isEmpty()) {
            return false;
        }
        Set<String> ignored = new TreeSet<>(unsure);
        before.get().stream()
                .filter(entry -> !after.get().contains(entry))
                .forEach(entry -> ignored.add(entry.getKey()));
        after.get().stream()
                .filter(entry -> !before.get().contains(entry))
                .forEach(entry -> ignored.add(entry.getKey()));
        assertThat(found)
                .as("find by %s at %s, between two scans that have succeeded", field, cluster.now())
                .isPresent();
        // During an outage, two quorums may differ. A look-up must then agree with a get, if not with the scans.
        for (Map.Entry<String, User> scanned : before.get()) {
            Optional<User> shown = found.get().stream()
                    .filter(entry -> entry.getKey().equals(scanned.getKey()))
                    .map(Map.Entry::getValue)
                    .findFirst();
            if (!shown.equals(Optional.of(scanned.getValue()).filter(filter))
                    && !ignored.contains(scanned.getKey())
                    && attempt(users.get(scanned.getKey(), Option.pr(2)))
                            .filter(read -> read.filter(filter).equals(shown))
                            .isPresent()) {
                ignored.add(scanned.getKey());
            }
        }
        assertThat(found.get().stream()
                        .filter(entry -> !ignored.contains(entry.getKey()))
                        .toList())
                .as("find by %s = %s at %s", field, value, cluster.now())
                .isEqualTo(before.get().stream()
                        .filter(entry -> !ignored.contains(entry.getKey()) && filter.test(entry.getValue()))
                        .toList());
        compared++;
        comparedDuringMoves += isMoving ? 1 : 0;
        return true;
    }

    /** Returns nothing if the call fails, or its node stops meanwhile. */
    private <T> Optional<T> attempt(CompletionStage<T> call) {
        CompletableFuture<T> result = call.toCompletableFuture();
        try {
            return cluster.runUntil(result::isDone, Duration.ofSeconds(3))
                    ? Optional.ofNullable(cluster.await(result, LIMIT))
                    : Optional.empty();
        } catch (DynamoException e) {
            return Optional.empty();
        }
    }
}

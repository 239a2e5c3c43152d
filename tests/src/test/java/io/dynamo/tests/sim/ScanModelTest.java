package io.dynamo.tests.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.AsyncStore;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoException;
import io.dynamo.api.Entry;
import io.dynamo.api.Option;
import io.dynamo.api.WriteResult;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.testkit.internal.VirtualCluster;
import io.dynamo.testsupport.Tier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Scans agree with a {@link TreeMap} while members join, leave and crash. Entries are replaced and deleted with the
 * contexts of scans.
 */
class ScanModelTest extends GrowingCluster {
    private static final List<String> PREFIXES = List.of("{large}", "{large}1", "{small}", "plain", "{", "");

    /** Makes every acknowledged write visible, whichever node is down. */
    private static final Option PRIMARIES = Option.pw(2);

    private final NavigableMap<String, String> model = new TreeMap<>();
    // A write of these keys has failed, and may be applied at any time.
    private final Set<String> unsure = new TreeSet<>();
    private SplittableRandom random;
    private int scansDuringMoves;

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Tier.size(2, 20));
    }

    @Tag("deep")
    @Tag("nightly")
    @ParameterizedTest
    @MethodSource("seeds")
    void scans_whileMembersChange_agreeWithTheModel(long seed) {
        random = new SplittableRandom(seed);
        cluster = new VirtualCluster(seed, profile(4, 3));
        cluster.members().enableChanges();
        assertThat(cluster.settle()).isTrue();
        IntStream.range(0, 900).forEach(i -> model.put(anyKey(), "first"));
        cluster.await(notes("a").putAll(model.entrySet().stream(), PRIMARIES), LIMIT);

        for (int round = 0; round < 2; round++) {
            String crashed = anyMember();
            cluster.crash(crashed);
            steps(10);
            // It returns with old records, while partitions move.
            cluster.restart(crashed);
            if ((round + seed) % 2 == 0) {
                cluster.join();
            } else {
                String leaving = anyMember();
                cluster.runUntil(() -> cluster.node(crashed) != null, LIMIT);
                change(anyOther(leaving), state -> state.leave(leaving));
            }

            Duration end = cluster.now().plus(LIMIT);
            do {
                steps(1);
                cluster.run(Duration.ofMillis(random.nextInt(40)));
                assertThat(cluster.now()).isLessThan(end);
            } while (!cluster.members().areSettled());
        }

        assertThat(scansDuringMoves).isGreaterThan(5);
        assertThat(unsure).hasSizeLessThan(20);
        assertThat(scan("", null, Integer.MAX_VALUE)).isNotEmpty();
    }

    private String anyKey() {
        return List.of("{large}", "{large}", "{large}", "{small}1", "plain").get(random.nextInt(5))
                + random.nextInt(700);
    }

    private String anyMember() {
        List<String> up = cluster.members().latest().voters().stream()
                .filter(id -> cluster.node(id) != null)
                .toList();
        return up.get(random.nextInt(up.size()));
    }

    private void steps(int count) {
        for (int i = 0; i < count; i++) {
            String prefix = PREFIXES.get(random.nextInt(PREFIXES.size()));
            boolean isGroup = prefix.contains("}");
            String after = isGroup && random.nextBoolean() ? prefix + random.nextInt(700) : null;
            List<Entry<String>> found = scan(prefix, after, isGroup ? 1 + random.nextInt(600) : Integer.MAX_VALUE);
            for (int writes = 0; writes < 3 && !found.isEmpty(); writes++) {
                Entry<String> entry = found.remove(random.nextInt(found.size()));
                String value = writes == 0 ? "changed at " + cluster.now() : null;
                Context seen = entry.read().context();
                AsyncStore<String> notes = notes(anyMember());
                write(
                        entry.key(),
                        value,
                        value == null
                                ? notes.delete(entry.key(), seen, PRIMARIES)
                                : notes.put(entry.key(), value, seen, PRIMARIES));
            }
            String key = anyKey();
            write(key, "new", notes(anyMember()).put(key, "new", PRIMARIES, Option.pr(2)));
            attempt(notes(anyMember()).keys())
                    .ifPresent(
                            keys -> assertThat(sure(keys.stream().sorted())).isEqualTo(sure(model.keySet().stream())));
        }
    }

    private List<Entry<String>> scan(String prefix, @Nullable String after, int limit) {
        boolean isMoving = cluster.members().latest().phase() != ClusterState.Phase.STABLE;
        Option[] options = after == null ? new Option[0] : new Option[] {Option.after(after)};
        Optional<List<Entry<String>>> result = attempt(notes(anyMember()).scan(prefix, limit, options));
        if (result.isEmpty()) {
            return List.of();
        }
        scansDuringMoves += isMoving ? 1 : 0;
        List<Entry<String>> found = new ArrayList<>(result.get());
        if (!prefix.contains("}")) {
            found.sort(Comparator.comparing(Entry::key));
        }
        String last = found.size() == limit ? found.get(limit - 1).key() : prefix + Character.MAX_VALUE;
        Set<String> expected = model.subMap(after == null ? prefix : after, after == null, last, true)
                .keySet();
        found.removeIf(entry -> unsure.contains(entry.key()));

        assertThat(found.stream()
                        .map(entry -> entry.key() + entry.read().siblings())
                        .toList())
                .as("scan of %s after %s", prefix, after)
                .isEqualTo(sure(expected.stream()).stream()
                        .map(key -> key + List.of(model.get(key)))
                        .toList());
        return found;
    }

    private List<String> sure(Stream<String> keys) {
        return keys.filter(key -> !unsure.contains(key)).toList();
    }

    private void write(String key, @Nullable String value, CompletionStage<WriteResult> write) {
        if (attempt(write).isEmpty()) {
            unsure.add(key);
        }
        model.compute(key, (same, old) -> value);
    }

    /** Returns nothing if the call fails, or its node leaves the cluster meanwhile. */
    private <T> Optional<T> attempt(CompletionStage<T> call) {
        CompletableFuture<T> result = call.toCompletableFuture();
        try {
            return cluster.runUntil(result::isDone, Duration.ofSeconds(10))
                    ? Optional.of(cluster.await(result, LIMIT))
                    : Optional.empty();
        } catch (DynamoException e) {
            return Optional.empty();
        }
    }
}

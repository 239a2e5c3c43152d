package io.dynamo.core.versioning;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.WriteId;
import io.dynamo.core.Cases;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The laws of merge and write, and a comparison with the naive model. */
class VersionSetPropertyTest {

    private static final int CASES = 10_000;

    @Test
    @Tag("sampled")
    void merge_agreesWithTheNaiveModel() {
        Cases.sample(CASES, random -> {
            Naive a = Generated.naive(random);
            Naive b = Generated.naive(random);
            a.merge(b).assertSameAs(a.toSet().merge(b.toSet()));
        });
    }

    @Test
    @Tag("sampled")
    void merge_isCommutative() {
        Cases.sample(CASES, random -> {
            VersionSet a = Generated.set(random);
            VersionSet b = Generated.set(random);
            assertSame(a.merge(b), b.merge(a));
        });
    }

    @Test
    @Tag("sampled")
    void merge_isAssociative() {
        Cases.sample(CASES, random -> {
            VersionSet a = Generated.set(random);
            VersionSet b = Generated.set(random);
            VersionSet c = Generated.set(random);
            assertSame(a.merge(b).merge(c), a.merge(b.merge(c)));
        });
    }

    /** Three writes, each with a first attempt and retries: replicas that have exchanged all they know are equal. */
    @Test
    @Tag("sampled")
    void merge_ofRetriedWrites_converges() {
        Cases.sample(CASES, random -> {
            VersionSet a = retried(random);
            VersionSet b = retried(random);
            VersionSet c = retried(random);
            assertSame(a.merge(b), b.merge(a));
            VersionSet one = a.merge(b).merge(c);
            VersionSet other = a.merge(b.merge(c));
            assertSame(one.merge(other), other.merge(one));
            assertSame(one.merge(other), one.merge(other).merge(a));
        });
    }

    private static VersionSet retried(SplittableRandom random) {
        List<Version> live = new ArrayList<>();
        List<Dot> seen = new ArrayList<>();
        for (int write = 1; write <= 3; write++) {
            WriteId id = new WriteId(write, write);
            boolean isReplaced = random.nextBoolean();
            for (Dot dot : List.of(new Dot(new Actor(1, 1, write), 1), Dot.ofRetry(id))) {
                if (random.nextBoolean()) {
                    seen.add(dot);
                    if (!isReplaced) {
                        live.add(new Version(dot, 0, 0, id, new byte[] {1}));
                    }
                }
            }
        }
        return VersionSet.of(CausalContext.of(List.of(), seen), live);
    }

    @Test
    @Tag("sampled")
    void merge_isIdempotent_andReturnsTheLargerOneItself() {
        Cases.sample(CASES, random -> {
            Naive naive = Generated.naive(random);
            VersionSet a = naive.toSet();
            VersionSet b = Generated.set(random);
            assertThat(a.merge(a)).isSameAs(a);
            assertThat(a.merge(naive.toSet())).isSameAs(a);
            VersionSet both = a.merge(b);
            assertThat(both.merge(b)).isSameAs(both);
            assertThat(a.merge(both)).isEqualTo(both);
            assertSame(a.merge(both), both);
        });
    }

    /** The result of merge depends neither on timestamps nor on a clock. */
    @Test
    @Tag("sampled")
    void merge_ignoresTimestamps() {
        Cases.sample(CASES, random -> {
            VersionSet a = Generated.set(random);
            VersionSet b = Generated.set(random);
            long salt = random.nextLong();

            assertThat(stamped(a, salt).merge(stamped(b, salt))).isEqualTo(stamped(a.merge(b), salt));
        });
    }

    /**
     * Dropping expired values changes neither the context nor what readers see where the last write wins.
     */
    @Test
    @Tag("sampled")
    void asOf_changesNoWinner() {
        Cases.sample(CASES, random -> {
            VersionSet a = Generated.set(random);
            long now = random.nextLong(1L << 45);

            assertThat(a.asOf(now, true).lastWriteOnly())
                    .isEqualTo(a.lastWriteOnly().asOf(now));
            assertThat(a.asOf(now).context()).isEqualTo(a.context());
        });
    }

    /** An expired version never becomes visible again. */
    @Test
    @Tag("sampled")
    void asOf_isMonotone() {
        Cases.sample(CASES, random -> {
            VersionSet a = Generated.set(random);
            long earlier = random.nextLong(1L << 45);
            long later = earlier + random.nextLong(1L << 45);

            assertThat(a.asOf(earlier).asOf(later)).isEqualTo(a.asOf(later));
            assertThat(a.asOf(later).asOf(earlier)).isEqualTo(a.asOf(later));
        });
    }

    /** The same versions with unrelated timestamps and expiries. */
    private static VersionSet stamped(VersionSet set, long salt) {
        return VersionSet.of(
                set.context(),
                set.versions().stream()
                        .map(version -> {
                            SplittableRandom stamps =
                                    new SplittableRandom(salt ^ version.dot().hashCode());
                            return new Version(
                                    version.dot(),
                                    stamps.nextLong(Long.MAX_VALUE),
                                    stamps.nextLong(Long.MAX_VALUE),
                                    version.writeId(),
                                    version.value());
                        })
                        .toList());
    }

    @Test
    @Tag("sampled")
    void merge_isMonotone() {
        Cases.sample(CASES, random -> {
            VersionSet a = Generated.set(random);
            VersionSet b = Generated.set(random);
            VersionSet more = a.merge(Generated.set(random));
            assertThat(Naive.of(a.merge(b)).includes(Naive.of(a))).as("a <= ab").isTrue();
            assertThat(Naive.of(a.merge(b)).includes(Naive.of(b))).as("b <= ab").isTrue();
            assertThat(Naive.of(more.merge(b)).includes(Naive.of(a.merge(b))))
                    .as("a <= a', so ab <= a'b")
                    .isTrue();
        });
    }

    @Test
    @Tag("sampled")
    void bytes_areEqualExactlyForEqualSets() {
        Cases.sample(CASES, random -> {
            Naive naive = Generated.naive(random);
            VersionSet a = naive.toSet();
            VersionSet built = VersionSet.of(Generated.context(random, naive.seen()), shuffled(naive, random));
            VersionSet other = Generated.set(random);
            assertSame(a, built);
            assertThat(other.equals(a)).isEqualTo(Arrays.equals(other.encoded(), a.encoded()));
        });
    }

    @Test
    @Tag("sampled")
    void write_replacesExactlyWhatItsContextCovers() {
        Cases.sample(CASES, random -> {
            Naive before = Generated.naive(random);
            TreeSet<Dot> seen = Generated.dots(random);
            CausalContext context = Generated.context(random, seen);
            Dot dot = new Dot(
                    Generated.ACTORS.get(random.nextInt(Generated.ACTORS.size())),
                    Generated.COUNTER_MAX + random.nextInt(1, 3));
            Version version = Generated.version(dot);

            VersionSet after = before.toSet().write(context, version);

            before.write(seen, version).assertSameAs(after);
            assertThat(after.versions()).contains(version);
            assertThat(after.versions().size() - 1)
                    .isEqualTo(before.toSet().countUnseenBy(context))
                    .isEqualTo((int) before.live().keySet().stream()
                            .filter(live -> !seen.contains(live))
                            .count());
            assertThat(Naive.dotsOf(context.with(dot))).as("returned context").hasSize(seen.size() + 1);
        });
    }

    @Test
    @Tag("sampled")
    void write_withAKnownDot_isRefused() {
        Cases.sample(CASES, random -> {
            Naive before = Generated.naive(random);
            TreeSet<Dot> seen = Generated.dots(random);
            Dot dot = Generated.dot(random);
            boolean known = before.seen().contains(dot) || seen.contains(dot);
            CausalContext context = Generated.context(random, seen);
            if (known) {
                assertThatThrownBy(() -> before.toSet().write(context, Generated.version(dot)))
                        .isInstanceOf(IllegalStateException.class)
                        .hasMessageContaining("was minted twice");
            } else {
                before.write(seen, Generated.version(dot))
                        .assertSameAs(before.toSet().write(context, Generated.version(dot)));
            }
        });
    }

    @Test
    @Tag("sampled")
    void lastWriteOnly_keepsTheWinner_andForgetsNothing() {
        Cases.sample(CASES, random -> {
            VersionSet set = Generated.set(random);
            VersionSet last = set.lastWriteOnly();
            assertThat(last.context()).isEqualTo(set.context());
            assertThat(last.versions().size())
                    .isEqualTo(Math.min(1, set.versions().size()));
            for (Version winner : last.versions()) {
                assertThat(set.versions()).contains(winner);
                assertThat(winner.timestamp()).isEqualTo(set.highestTimestamp());
                assertThat(set.versions())
                        .filteredOn(version -> version.timestamp() == winner.timestamp())
                        .last()
                        .isEqualTo(winner);
            }
            assertThat(last.lastWriteOnly()).isEqualTo(last);
        });
    }

    private static List<Version> shuffled(Naive naive, SplittableRandom random) {
        List<Version> versions = new ArrayList<>(naive.live().values());
        Generated.shuffle(random, versions);
        return versions;
    }

    private static void assertSame(VersionSet a, VersionSet b) {
        assertThat(a).isEqualTo(b).hasSameHashCodeAs(b);
        assertThat(a.encoded()).isEqualTo(b.encoded());
    }
}

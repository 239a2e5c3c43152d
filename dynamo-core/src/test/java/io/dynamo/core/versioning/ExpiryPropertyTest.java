package io.dynamo.core.versioning;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.WriteId;
import io.dynamo.core.Cases;
import io.dynamo.core.merkle.Digest;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The laws of merge and of digests, for replicas that have dropped different expired values. */
@Tag("sampled")
class ExpiryPropertyTest {

    private static final int CASES = 10_000;
    private static final int TIMES = 5;

    @Test
    void merge_isCommutativeAssociativeAndIdempotent() {
        Cases.sample(CASES, random -> {
            List<Version> writes = writes(random);
            VersionSet a = replica(random, writes, TIMES);
            VersionSet b = replica(random, writes, TIMES);
            VersionSet c = replica(random, writes, TIMES);
            VersionSet both = a.merge(b);
            assertThat(both).isEqualTo(b.merge(a));
            assertThat(both.merge(c)).isEqualTo(a.merge(b.merge(c)));
            assertThat(both.merge(a).merge(b)).isSameAs(both);
            // Anti-entropy decides by a copy without values whether a replica needs repair.
            assertThat(a.merge(b.withoutValues()) == a).isEqualTo(both.equals(a));
        });
    }

    @Test
    void replicas_thatRepairOnlyWhenDigestsDiffer_converge() {
        Cases.sample(CASES, random -> {
            List<Version> writes = writes(random);
            int now = random.nextInt(TIMES);
            boolean isLastWriteOnly = random.nextBoolean();
            VersionSet a = replica(random, writes, now);
            VersionSet b = replica(random, writes, now);
            VersionSet expected = a.merge(b).asOf(now, isLastWriteOnly);
            boolean differ = !digest(a).equals(digest(b));
            assertThat((differ ? a.merge(b) : a).asOf(now, isLastWriteOnly)).isEqualTo(expected);
            assertThat((differ ? b.merge(a) : b).asOf(now, isLastWriteOnly)).isEqualTo(expected);
            assertThat(expected.nextDropMillis(isLastWriteOnly)).isGreaterThan(now);
        });
    }

    @Test
    void expiry_takesAllValuesOrNone_andKeepsTheDigest() {
        Cases.sample(CASES, random -> {
            VersionSet set = replica(random, writes(random), 0);
            int now = random.nextInt(TIMES);
            VersionSet seen = set.asOf(now);
            if (set.versions().stream().anyMatch(one -> !one.isTombstone() && !one.isExpiredAt(now))) {
                assertThat(seen).isSameAs(set);
            } else {
                assertThat(seen.hasValue()).isFalse();
            }
            assertThat(digest(seen)).isEqualTo(digest(set));
            assertThat(seen.merge(set)).isEqualTo(set);
        });
    }

    /** Returns three concurrent writes: deletes, and values with or without an expiry. */
    private static List<Version> writes(SplittableRandom random) {
        List<Version> writes = new ArrayList<>();
        for (int i = 1; i <= 3; i++) {
            byte[] value = random.nextInt(5) == 0 ? null : new byte[] {(byte) i};
            long expiry = value == null ? 0 : random.nextInt(TIMES);
            writes.add(
                    new Version(new Dot(new Actor(1, 1, i), 1), random.nextInt(3), expiry, new WriteId(i, i), value));
        }
        return writes;
    }

    /** Returns a replica on which each write is unknown, replaced, stored, or dropped if its own expiry has passed. */
    private static VersionSet replica(SplittableRandom random, List<Version> writes, long now) {
        List<Dot> replaced = new ArrayList<>();
        List<Version> live = new ArrayList<>();
        for (Version write : writes) {
            int fate = random.nextInt(8);
            if (fate == 0) {
                replaced.add(write.dot());
            } else if (fate > 1) {
                live.add(write.isExpiredAt(now) && random.nextBoolean() ? write.asTombstone() : write);
            }
        }
        return VersionSet.of(CausalContext.of(List.of(), replaced), live);
    }

    private static Digest digest(VersionSet set) {
        return Digest.of(new byte[] {1}, set);
    }
}

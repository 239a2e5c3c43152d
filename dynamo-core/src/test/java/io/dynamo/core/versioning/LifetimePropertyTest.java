package io.dynamo.core.versioning;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Expiry;
import io.dynamo.api.WriteId;
import io.dynamo.core.Cases;
import io.dynamo.core.merkle.Digest;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The laws of expiry, for histories of writes that set or keep it on replicas that merge now and then. */
@Tag("sampled")
class LifetimePropertyTest {

    private static final int CASES = 5_000;
    private static final int STEP_MILLIS = 10;
    private static final int END_MILLIS = 200;

    @Test
    void replicas_thatRepairOnlyWhenDigestsDiffer_showTheSameValues() {
        Cases.sample(CASES, random -> {
            List<VersionSet> replicas = history(random);
            long now = 10L * STEP_MILLIS + random.nextInt(END_MILLIS);
            VersionSet a = replicas.get(0).asOf(now);
            VersionSet b = replicas.get(1).asOf(now);
            VersionSet expected = a.merge(b).asOf(now);
            assertThat(b.merge(a).asOf(now)).isEqualTo(expected);
            if (digest(a).equals(digest(b))) {
                assertThat(a).isEqualTo(expected);
            }
        });
    }

    @Test
    void droppingExpiredValues_doesNotChangeWhenTheOthersExpire() {
        Cases.sample(CASES, random -> {
            VersionSet all = history(random).stream().reduce(VersionSet.EMPTY, VersionSet::merge);
            long early = 10L * STEP_MILLIS + random.nextInt(END_MILLIS);
            long late = early + random.nextInt(END_MILLIS);
            assertThat(all.asOf(early).asOf(late)).isEqualTo(all.asOf(late));
            assertThat(VersionSetCodec.decode(all.asOf(early).encoded())).isEqualTo(all.asOf(early));
        });
    }

    @Test
    void withoutAWrite_aKeyChangesOnlyToAbsent() {
        Cases.sample(CASES, random -> {
            VersionSet all = history(random).stream().reduce(VersionSet.EMPTY, VersionSet::merge);
            VersionSet first = all.asOf(10L * STEP_MILLIS);
            VersionSet later = first.asOf(10L * STEP_MILLIS + random.nextInt(END_MILLIS));
            if (later.hasValue()) {
                assertThat(later).isEqualTo(first);
            }
        });
    }

    @Test
    void writeThatKeepsTheExpiry_besideOneThatSetsIt_expiresWithIt() {
        Cases.sample(CASES, random -> {
            VersionSet read = write(VersionSet.EMPTY, 1, random.nextBoolean() ? 0 : 100 + random.nextInt(END_MILLIS));
            int setter = 2 + random.nextInt(2);
            int lifetime = 50 + random.nextInt(2 * END_MILLIS);
            VersionSet both = write(read, setter, lifetime).merge(write(read, 5 - setter, 0));

            long chosenMillis = (long) setter * STEP_MILLIS + lifetime;
            assertThat(both.asOf(chosenMillis - 1)).isSameAs(both);
            assertThat(both.asOf(chosenMillis).hasValue()).isFalse();
        });
    }

    private static List<VersionSet> history(SplittableRandom random) {
        List<VersionSet> replicas = new ArrayList<>(List.of(VersionSet.EMPTY, VersionSet.EMPTY, VersionSet.EMPTY));
        for (int step = 1; step < 10; step++) {
            int at = random.nextInt(3);
            VersionSet own = replicas.get(at);
            replicas.set(
                    at,
                    random.nextInt(3) == 0
                            ? own.merge(replicas.get(random.nextInt(3)))
                            : write(own, step, random.nextBoolean() ? 0 : 1 + random.nextInt(END_MILLIS)));
        }
        return replicas;
    }

    /** Replaces all versions that were read. A lifetime of 0 keeps the expiry. */
    private static VersionSet write(VersionSet read, int step, int lifetimeMillis) {
        long now = (long) step * STEP_MILLIS;
        Observed observed = Observed.of(read, /* timestamp= */ 0, now);
        boolean isKept = lifetimeMillis == 0;
        Expiry expiry = isKept ? observed.keptExpiry(new Expiry(0, 0)) : new Expiry(lifetimeMillis, 0);
        Observed.Target target = lifetimeMillis % 3 == 1 ? Observed.Target.SEEN : Observed.Target.KEY;
        long timestamp = HybridClock.at(now * 1_000);
        Version version = new Version(
                new Dot(new Actor(1, 1, step), 1),
                timestamp,
                expiry.endMillis(now),
                new WriteId(now, step),
                Slice.of(new byte[] {(byte) step}),
                null,
                observed.nextLifetime(expiry, isKept, target, now, /* skewMillis= */ 0),
                timestamp);
        return VersionSet.of(read.context(), List.of(version));
    }

    private static Digest digest(VersionSet set) {
        return Digest.of(new byte[] {1}, set);
    }
}

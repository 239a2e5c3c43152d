package io.dynamo.core.versioning;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Incarnations are wide enough never to collide: 48 bits of time, 32 of the directory, 48 random (traps T3, T5). */
class IncarnationTest {

    private static final int RUNS = 200_000;

    private static byte[] directory(long seed) {
        byte[] directory = new byte[16];
        new SplittableRandom(seed).nextBytes(directory);
        return directory;
    }

    /**
     * The worst case: copies of one directory that all start in the same millisecond, and differ only in their random
     * bits. By the birthday bound 200,000 of them collide once in 14,000 tries.
     */
    @Test
    void incarnations_ofCopiesStartedTogether_neverCollide() {
        SplittableRandom random = new SplittableRandom(1);
        byte[] copied = directory(7);
        TreeSet<Actor> actors = new TreeSet<>();
        for (int run = 0; run < RUNS; run++) {
            actors.add(Incarnation.of(1_700_000_000_000L, Incarnation.tagOf(copied), random.nextLong())
                    .newActor());
        }
        assertThat(actors).hasSize(RUNS);
    }

    /** Every bit of each part makes a difference. */
    @Test
    void incarnations_differingInOneBit_areDistinct() {
        Incarnation base = Incarnation.of(0, Incarnation.tagOf(new byte[16]), 0);
        TreeSet<Actor> actors = new TreeSet<>();
        actors.add(base.newActor());
        for (int bit = 0; bit < 48; bit++) {
            actors.add(Incarnation.of(1L << bit, Incarnation.tagOf(new byte[16]), 0)
                    .newActor());
            actors.add(Incarnation.of(0, Incarnation.tagOf(new byte[16]), 1L << bit)
                    .newActor());
        }
        for (int bit = 0; bit < 32; bit++) {
            byte[] directory = new byte[16];
            directory[bit / 8] = (byte) (1 << bit % 8);
            actors.add(Incarnation.of(0, Incarnation.tagOf(directory), 0).newActor());
        }
        assertThat(actors).hasSize(1 + 48 + 48 + 32);
    }

    @Test
    void actors_ofOneIncarnation_neverCollide() {
        Incarnation run = Incarnation.of(5, Incarnation.tagOf(directory(1)), 9);
        TreeSet<Actor> actors = new TreeSet<>();
        for (int i = 0; i < 10_000; i++) {
            actors.add(run.newActor());
        }
        assertThat(actors).hasSize(10_000).allMatch(run::hasCreated);
    }
}

package io.dynamo.core.versioning;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests that an incarnation has ended once its successor is known. */
class KnownIncarnationsTest {

    private static final byte[] HERE = {1, 2, 3, 4, 5};
    private static final byte[] THERE = {-1, 2, 3, 4, 5};

    private final KnownIncarnations runs = new KnownIncarnations();

    private static Actor actor(long startedMillis, byte[] directory) {
        return Incarnation.of(startedMillis, directory, -1).draw();
    }

    @Test
    void incarnation_carriesItsStartAndItsDirectory_andSortsByAge() {
        Incarnation incarnation = Incarnation.of(1_700_000_000_123L, THERE, 0xabcd_0123_4567_89abL);
        Actor actor = incarnation.draw();

        assertThat(incarnation.startedMillis()).isEqualTo(1_700_000_000_123L);
        assertThat(Incarnation.startedMillis(actor)).isEqualTo(1_700_000_000_123L);
        assertThat(Incarnation.tagOf(actor)).isEqualTo(Incarnation.tagOf(THERE)).isEqualTo(0xff020304);
        assertThat(incarnation.low() & 0xffff_ffff_ffffL).as("chance").isEqualTo(0x0123_4567_89abL);
        assertThat(incarnation.drew(actor)).isTrue();
        assertThat(actor).isLessThan(actor(1_700_000_000_124L, HERE));
        assertThat(actor).isGreaterThan(actor(1_700_000_000_122L, THERE));
        assertThat(Incarnation.startedMillis(actor(-5, HERE))).isZero();
        assertThat(Incarnation.startedMillis(actor(Long.MAX_VALUE, HERE))).isEqualTo((1L << 48) - 1);
    }

    @Test
    void incarnation_withAKnownSuccessor_hasEnded() {
        assertThat(runs.hasEnded(actor(1, HERE))).as("unknown directory").isFalse();

        runs.heard(HERE, 10);

        assertThat(runs.hasEnded(actor(9, HERE))).isTrue();
        assertThat(runs.hasEnded(actor(10, HERE))).as("the present one").isFalse();
        assertThat(runs.hasEnded(actor(11, HERE))).as("one not heard of yet").isFalse();
        assertThat(runs.hasEnded(actor(9, THERE))).as("another directory").isFalse();
        runs.heard(HERE, 12);
        assertThat(runs.hasEnded(actor(11, HERE))).isTrue();
    }

    @Test
    void lateNewsOfAnEarlierIncarnation_changesNothing() {
        runs.heard(HERE, 10);
        runs.heard(HERE, 5);

        assertThat(runs.hasEnded(actor(9, HERE))).isTrue();
    }

    @Test
    void peerWithoutAStartTime_endsNoIncarnation() {
        runs.heard(HERE, 0);

        assertThat(runs.hasEnded(actor(0, HERE))).isFalse();
    }

    @Test
    void directoriesWithOneTag_mustBothBeLater() {
        byte[] twin = {1, 2, 3, 4, 99};
        runs.heard(HERE, 10);
        runs.heard(twin, 5);

        assertThat(runs.hasEnded(actor(4, HERE))).isTrue();
        assertThat(runs.hasEnded(actor(7, HERE))).as("it may be the twin's").isFalse();
    }

    @Test
    void shortDirectoryId_isAccepted() {
        runs.heard(new byte[] {7}, 3);

        assertThat(runs.hasEnded(actor(2, new byte[] {7, 0}))).isTrue();
    }
}

package io.dynamo.core.versioning;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests that an incarnation has ended once its successor is known. */
class KnownIncarnationsTest {

    private static final String HERE = "here";
    private static final String THERE = "there";
    private static final byte[] DISK = {1, 2, 3, 4, 5};

    private final KnownIncarnations runs = new KnownIncarnations();

    private static Actor actor(long startedMillis, String member) {
        return Incarnation.of(startedMillis, Incarnation.tagOf(member), -1).newActor();
    }

    @Test
    void incarnation_carriesItsStartAndItsMember_andSortsByAge() {
        Incarnation incarnation = Incarnation.of(1_700_000_000_123L, Incarnation.tagOf(THERE), 0xabcd_0123_4567_89abL);
        Actor actor = incarnation.newActor();

        assertThat(incarnation.startedMillis()).isEqualTo(1_700_000_000_123L);
        assertThat(Incarnation.startedMillis(actor)).isEqualTo(1_700_000_000_123L);
        assertThat(Incarnation.tagOf(actor)).isEqualTo(Incarnation.tagOf(THERE));
        assertThat(incarnation.low() & 0xffff_ffff_ffffL).as("chance").isEqualTo(0x0123_4567_89abL);
        assertThat(incarnation.hasCreated(actor)).isTrue();
        assertThat(actor).isLessThan(actor(1_700_000_000_124L, HERE));
        assertThat(actor).isGreaterThan(actor(1_700_000_000_122L, THERE));
        assertThat(Incarnation.startedMillis(actor(-5, HERE))).isZero();
        assertThat(Incarnation.startedMillis(actor(Long.MAX_VALUE, HERE))).isEqualTo((1L << 48) - 1);
    }

    @Test
    void incarnation_withAKnownSuccessor_hasEnded() {
        assertThat(runs.hasEnded(actor(1, HERE))).as("unknown member").isFalse();

        runs.recordRunning(HERE, DISK, 10);

        assertThat(runs.hasEnded(actor(9, HERE))).isTrue();
        assertThat(runs.hasEnded(actor(10, HERE))).as("the present one").isFalse();
        assertThat(runs.hasEnded(actor(11, HERE))).as("one not heard of yet").isFalse();
        assertThat(runs.hasEnded(actor(9, THERE))).as("another member").isFalse();
        runs.recordRunning(HERE, DISK, 12);
        assertThat(runs.hasEnded(actor(11, HERE))).isTrue();
    }

    @Test
    void lateNewsOfAnEarlierIncarnation_changesNothing() {
        runs.recordRunning(HERE, DISK, 10);
        runs.recordRunning(HERE, DISK, 5);

        assertThat(runs.hasEnded(actor(9, HERE))).isTrue();
    }

    @Test
    void peerWithoutAStartTime_endsNoIncarnation() {
        runs.recordRunning(HERE, DISK, 0);

        assertThat(runs.hasEnded(actor(0, HERE))).isFalse();
    }

    @Test
    void membersWithOneTag_mustBothBeLater() {
        assertThat(Incarnation.tagOf("plumless")).isEqualTo(Incarnation.tagOf("buckeroo"));
        runs.recordRunning("plumless", DISK, 10);
        runs.recordRunning("buckeroo", DISK, 5);

        assertThat(runs.hasEnded(actor(4, "plumless"))).isTrue();
        assertThat(runs.hasEnded(actor(7, "plumless")))
                .as("it may be the twin's")
                .isFalse();
    }

    @Test
    void newDirectory_isTheRunningOne_evenWithAnEarlierStart() {
        runs.recordRunning(HERE, DISK, 10);
        runs.recordRunning(HERE, new byte[] {7}, 3);

        assertThat(runs.isRunning(actor(3, HERE))).isTrue();
        assertThat(runs.hasEnded(actor(3, HERE))).isFalse();
        assertThat(runs.isRunning(actor(10, HERE))).isFalse();
        assertThat(runs.isRunning(actor(3, THERE))).isFalse();
    }
}

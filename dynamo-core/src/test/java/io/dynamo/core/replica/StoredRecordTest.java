package io.dynamo.core.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.core.versioning.Actor;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.Dot;
import io.dynamo.core.versioning.Incarnation;
import io.dynamo.core.versioning.VersionSet;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A replica never uses a dot twice, whatever other nodes send (traps T3, T5, T8). */
class StoredRecordTest {

    private static final byte[] DIRECTORY = new byte[16];
    private static final Incarnation PRESENT = Incarnation.of(2, Incarnation.tagOf(DIRECTORY), 7);
    private static final Actor PRESENT_ACTOR = PRESENT.newActor();
    private static final Actor EARLIER =
            Incarnation.of(1, Incarnation.tagOf(DIRECTORY), 7).newActor();
    private static final CausalContext BOTH =
            CausalContext.of(List.of(new Dot(PRESENT_ACTOR, 9), new Dot(EARLIER, 4)), List.of());

    private static StoredRecord record(Actor own) {
        return new StoredRecord(VersionSet.of(BOTH, List.of()), own);
    }

    /** Another process on a copy of the directory makes this incarnation seem to have ended. */
    @Test
    void actorOfTheCurrentIncarnation_isNeverPruned() {
        StoredRecord after = record(PRESENT_ACTOR).without(BOTH, PRESENT);

        assertThat(after.set().context().highestCounter(PRESENT_ACTOR)).isEqualTo(9);
        assertThat(after.set().context().highestCounter(EARLIER)).isZero();
        assertThat(after.own()).isEqualTo(PRESENT_ACTOR);
    }

    @Test
    void ownActorOfAnEarlierIncarnation_isPrunedWithItsEntry() {
        StoredRecord after = record(EARLIER).without(BOTH, PRESENT);

        assertThat(after.set().context().actors()).containsExactly(PRESENT_ACTOR);
        assertThat(after.own()).as("it never mints again").isNull();
    }

    /** Not even an actor of the current incarnation: its counter was lost with the record. */
    @Test
    void ownActor_isNeverTakenFromAReceivedRecord() {
        VersionSet received = VersionSet.of(BOTH, List.of());

        assertThat(StoredRecord.NONE.merge(received).own())
                .as("nothing was held")
                .isNull();
        Actor drawn = PRESENT.newActor();
        StoredRecord own =
                new StoredRecord(VersionSet.of(CausalContext.EMPTY.with(new Dot(drawn, 1)), List.of()), drawn);
        assertThat(own.merge(received).own())
                .as("one was drawn for this record")
                .isEqualTo(drawn);
        StoredRecord without = new StoredRecord(own.set(), null);
        assertThat(without.merge(received).own()).as("one was given up").isNull();
    }

    @Test
    void without_nothingToPrune_returnsTheSameRecord() {
        StoredRecord before = record(EARLIER);

        assertThat(before.without(CausalContext.EMPTY, PRESENT)).isSameAs(before);
        assertThat(before.without(CausalContext.EMPTY.with(new Dot(EARLIER, 4)), PRESENT))
                .as("more was seen here")
                .isSameAs(before);
    }
}

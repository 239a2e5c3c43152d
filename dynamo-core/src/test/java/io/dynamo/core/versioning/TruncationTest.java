package io.dynamo.core.versioning;

import static io.dynamo.core.versioning.Key.values;
import static io.dynamo.core.versioning.Key.vector;
import static io.dynamo.core.versioning.Key.version;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** Examples of clock truncation (Dynamo §4.4, traps T8). */
class TruncationTest {

    private static final Actor OLDEST = run(1);
    private static final Actor OLDER = run(2);
    private static final Actor OLD = run(3);
    private static final Actor PRESENT = run(4);
    private static final Predicate<Actor> OVER = actor -> !actor.equals(PRESENT);
    private static final Predicate<Actor> NONE = actor -> false;

    /** Incarnations sort by their start, which is in the upper half. */
    private static Actor run(long startedMillis) {
        return new Actor(startedMillis << 16, 0, 1);
    }

    private static VersionSet record(CausalContext context, Dot... live) {
        return VersionSet.of(
                context,
                List.of(live).stream().map(dot -> version(dot, dot.toString())).toList());
    }

    private static CausalContext all() {
        return vector(new Dot(OLDEST, 5), new Dot(OLDER, 2), new Dot(OLD, 7), new Dot(PRESENT, 1));
    }

    @Test
    void p24_pairsReachTheThreshold_theOldestIsRemoved() {
        VersionSet record = record(all(), new Dot(PRESENT, 1));

        assertThat(Truncation.oldestExcessEntries(record, 3, OVER)).isEqualTo(vector(new Dot(OLDEST, 5)));
        assertThat(Truncation.oldestExcessEntries(record, 2, OVER))
                .isEqualTo(vector(new Dot(OLDEST, 5), new Dot(OLDER, 2)));
        assertThat(record.without(vector(new Dot(OLDEST, 5)), NONE))
                .isEqualTo(
                        record(vector(new Dot(OLDER, 2), new Dot(OLD, 7), new Dot(PRESENT, 1)), new Dot(PRESENT, 1)));
    }

    private static CausalContext truncated(VersionSet before, CausalContext seen, int entriesMax) {
        VersionSet after = before.write(seen, version(new Dot(PRESENT, 2), "new"));
        return Truncation.afterWrite(before, seen, after, entriesMax, OVER);
    }

    @Test
    void entriesChangedByAWrite_surviveThatWrite() {
        VersionSet plain = record(all(), new Dot(PRESENT, 1));
        VersionSet replacing = record(all(), new Dot(OLDEST, 5));
        VersionSet withoutOldest = plain.without(vector(new Dot(OLDEST, 5)), NONE);

        assertThat(truncated(plain, all(), 3)).isEqualTo(vector(new Dot(OLDEST, 5)));
        assertThat(truncated(replacing, all(), 3)).as("just replaced").isEqualTo(vector(new Dot(OLDER, 2)));
        assertThat(truncated(replacing, CausalContext.EMPTY, 3))
                .as("still live")
                .isEqualTo(vector(new Dot(OLDER, 2)));
        assertThat(truncated(withoutOldest, all(), 3)).as("news").isEqualTo(vector(new Dot(OLDER, 2)));
    }

    /** A writer that never reads sends all its earlier writes in each context. */
    @Test
    void newEntriesBeyondTwiceTheLimit_areDroppedAtOnce() {
        VersionSet present = record(vector(new Dot(PRESENT, 1)), new Dot(PRESENT, 1));

        assertThat(truncated(present, all(), 2).isEmpty())
                .as("four entries, two are meant")
                .isTrue();
        assertThat(truncated(present, all(), 1))
                .isEqualTo(vector(new Dot(OLDEST, 5), new Dot(OLDER, 2), new Dot(OLD, 7)));
    }

    @Test
    void vectorWithinTheLimit_isUnchanged() {
        VersionSet record = record(all(), new Dot(PRESENT, 1));

        assertThat(Truncation.oldestExcessEntries(record, 4, OVER).isEmpty()).isTrue();
        assertThat(truncated(record, all(), 4).isEmpty()).isTrue();
        assertThat(truncated(record, all(), Truncation.OFF).isEmpty()).isTrue();
        assertThat(record.without(CausalContext.EMPTY, NONE)).isSameAs(record);
    }

    @Test
    void liveDot_keepsItsEntry() {
        VersionSet record = record(all(), new Dot(OLDEST, 5), new Dot(PRESENT, 1));

        assertThat(Truncation.oldestExcessEntries(record, 3, OVER)).isEqualTo(vector(new Dot(OLDER, 2)));
        assertThat(record.without(all(), NONE).context()).isEqualTo(vector(new Dot(OLDEST, 5), new Dot(PRESENT, 1)));
    }

    @Test
    void actorThatCanStillMint_stays() {
        VersionSet record = record(all());

        assertThat(Truncation.oldestExcessEntries(record, 1, actor -> actor.equals(OLD)))
                .isEqualTo(vector(new Dot(OLD, 7)));
        assertThat(Truncation.oldestExcessEntries(record, 1, NONE).isEmpty()).isTrue();
    }

    @Test
    void detachedDots_countAsEntries_andAreDroppedWithTheirActor() {
        CausalContext context = CausalContext.of(
                List.of(new Dot(OLDEST, 2), new Dot(OLD, 1)), List.of(new Dot(OLDEST, 5), new Dot(OLDER, 9)));
        VersionSet record = record(context);
        CausalContext oldest = CausalContext.of(List.of(new Dot(OLDEST, 2)), List.of(new Dot(OLDEST, 5)));

        assertThat(context.entries()).isEqualTo(4);
        assertThat(context.actors()).containsExactly(OLDEST, OLDER, OLD);
        assertThat(Truncation.oldestExcessEntries(record, 3, OVER)).isEqualTo(oldest);
        assertThat(record.without(oldest, NONE).context())
                .isEqualTo(CausalContext.of(List.of(new Dot(OLD, 1)), List.of(new Dot(OLDER, 9))));
    }

    /** The coordinator did not know counter 6, so its decision does not cover it. */
    @Test
    void replicaThatHasSeenMoreOfAnActor_keepsItsEntry() {
        VersionSet replica = record(vector(new Dot(OLDEST, 6), new Dot(OLDER, 2)));

        VersionSet after = replica.without(vector(new Dot(OLDEST, 5), new Dot(OLDER, 2)), NONE);

        assertThat(after.context()).isEqualTo(vector(new Dot(OLDEST, 6)));
    }

    /**
     * Traps T8: X truncates, Y does not. If X sent its truncated record, Y would keep the replaced version, and every
     * write would create a sibling. So X sends the whole record, and the entries to drop beside it.
     */
    @Test
    void truncatingAfterTheMerge_leavesNoFalseSibling() {
        VersionSet before = record(all(), new Dot(OLDEST, 5));
        VersionSet whole = before.write(before.context(), version(new Dot(PRESENT, 2), "new"));
        CausalContext truncated = Truncation.oldestExcessEntries(whole, 3, OVER);
        assertThat(truncated).isEqualTo(vector(new Dot(OLDEST, 5)));

        assertThat(values(before.merge(whole).without(truncated, NONE))).containsExactly("new");
        assertThat(before.merge(whole).without(truncated, NONE)).isEqualTo(whole.without(truncated, NONE));
        assertThat(values(before.merge(whole.without(truncated, NONE)))).hasSize(2);
    }
}

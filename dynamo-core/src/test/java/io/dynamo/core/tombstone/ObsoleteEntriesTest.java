package io.dynamo.core.tombstone;

import static io.dynamo.core.versioning.EndedIncarnationsTest.actor;
import static io.dynamo.core.versioning.EndedIncarnationsTest.context;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.WriteId;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.Actor;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.Dot;
import io.dynamo.core.versioning.Incarnation;
import io.dynamo.core.versioning.Version;
import io.dynamo.core.versioning.VersionSet;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Decides which version-vector entries may be pruned, and keeps pruned ones from coming back. */
class ObsoleteEntriesTest {

    private static final byte[] HERE = {1, 2, 3, 4, 5};
    private static final long AGE = 1_000;
    private static final Actor FIRST = actor(10, HERE);
    private static final Actor SECOND = actor(20, HERE);
    private static final Actor THIRD = actor(30, HERE);
    private static final Actor LAST = actor(40, HERE);
    private static final CausalContext ALL = context(FIRST, SECOND, THIRD, LAST);
    private static final Incarnation NOW = Incarnation.of(50, Incarnation.tagOf(HERE), 1);
    private static final StoredKey KEY = StoredKey.of("notes", "k".getBytes(StandardCharsets.UTF_8), 256);

    private final ObsoleteEntries obsolete = new ObsoleteEntries(new PurgePolicy(AGE, true, 2, store -> false));

    private static VersionSet with(CausalContext context, Actor... live) {
        return VersionSet.of(
                context,
                List.of(live).stream()
                        .map(actor -> new Version(
                                new Dot(actor, 3), 1, 0, new WriteId(1, actor.incarnationHigh()), (byte[]) null))
                        .toList());
    }

    @Test
    void record_isDue_whenEnoughIncarnationsEndedLongAgo() {
        assertThat(obsolete.dueMillis(with(ALL, LAST))).as("two entries may go").isEqualTo(30 + AGE);
        assertThat(obsolete.dueMillis(with(ALL, FIRST)))
                .as("the first one stays")
                .isEqualTo(40 + AGE);
        assertThat(obsolete.dueMillis(with(context(FIRST, SECOND, LAST), FIRST)))
                .as("one alone is not worth it")
                .isEqualTo(Long.MAX_VALUE);
        assertThat(new ObsoleteEntries(new PurgePolicy(AGE, true, 0, store -> false)).dueMillis(with(ALL)))
                .as("off")
                .isEqualTo(Long.MAX_VALUE);
        assertThat(new ObsoleteEntries(new PurgePolicy(AGE, false, 2, store -> false)).dueMillis(with(ALL)))
                .as("nothing is looked for")
                .isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void prunableEntries_areOldEnough_andHaveNoLiveVersion() {
        assertThat(obsolete.prunable(with(ALL), 29 + AGE)).isEqualTo(context(FIRST));
        assertThat(obsolete.prunable(with(ALL), 40 + AGE)).isEqualTo(context(FIRST, SECOND, THIRD));
        assertThat(obsolete.prunable(with(ALL, SECOND), 40 + AGE)).isEqualTo(context(FIRST, THIRD));
    }

    @Test
    void primary_agreesToPruneKnownEntries_unlessItStillMintsWithThem() {
        VersionSet held = with(ALL, LAST);
        CausalContext entries = context(FIRST, SECOND);

        assertThat(obsolete.mayPrune(held, entries, 40 + AGE, NOW)).isTrue();
        assertThat(obsolete.mayPrune(held, entries, 29 + AGE, NOW))
                .as("too soon")
                .isFalse();
        assertThat(obsolete.mayPrune(with(ALL, FIRST), entries, 40 + AGE, NOW))
                .as("one lives")
                .isFalse();
        assertThat(obsolete.mayPrune(with(context(SECOND, LAST)), entries, 40 + AGE, NOW))
                .as("one is not there")
                .isFalse();
        VersionSet more = with(ALL.join(CausalContext.EMPTY.with(new Dot(FIRST, 4))));
        assertThat(obsolete.mayPrune(more, entries, 40 + AGE, NOW))
                .as("one has more")
                .isFalse();
        assertThat(obsolete.mayPrune(held, entries, 40 + AGE, null))
                .as("the current incarnation is unknown")
                .isFalse();
    }

    /** Another process on a copy of the directory has written the key, so this incarnation seems to have ended. */
    @Test
    void primary_neverAgreesToPruneItsCurrentIncarnation() {
        Incarnation present = Incarnation.of(20, Incarnation.tagOf(HERE), 9);
        Actor own = present.newActor();

        CausalContext all = context(FIRST, own, LAST);
        assertThat(obsolete.prunable(with(all), 40 + AGE)).isEqualTo(context(FIRST, own));
        assertThat(obsolete.mayPrune(with(all), context(FIRST, own), 40 + AGE, present))
                .isFalse();
        assertThat(obsolete.mayPrune(with(all), context(FIRST), 40 + AGE, present))
                .isTrue();
    }

    @Test
    void recentlyPrunedEntries_areRemovedFromReceivedRecords() {
        Map<StoredKey, CausalContext> batch =
                new TreeMap<>((a, b) -> a.toString().compareTo(b.toString()));
        batch.put(KEY, context(FIRST, SECOND));
        obsolete.pruned(KEY.partition(), batch);

        assertThat(obsolete.without(KEY, with(ALL, LAST))).isEqualTo(with(context(THIRD, LAST), LAST));
        assertThat(obsolete.without(KEY, ALL)).isEqualTo(context(THIRD, LAST));
        assertThat(obsolete.without(KEY, with(ALL, FIRST)))
                .as("entries with a live version stay")
                .isEqualTo(with(context(FIRST, THIRD, LAST), FIRST));
        VersionSet untouched = with(context(THIRD, LAST), LAST);
        assertThat(obsolete.without(KEY, untouched)).isSameAs(untouched);
        StoredKey other = StoredKey.of("other", KEY.key(), 256);
        assertThat(obsolete.without(other, with(ALL)).context()).isEqualTo(ALL);
    }
}

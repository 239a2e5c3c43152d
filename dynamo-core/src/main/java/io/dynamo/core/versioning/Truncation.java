package io.dynamo.core.versioning;

import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Truncates version vectors that have too many entries, oldest entries first (Dynamo §4.4, traps T8).
 *
 * <p>An overwritten version whose entry is gone looks new when a replica that missed the overwrite returns it. So this
 * is done only where a store asks for it, only when a write is minted, and never in {@link VersionSet#merge}.
 */
public final class Truncation {

    /** No limit: truncation is off. */
    public static final int OFF = Integer.MAX_VALUE;

    private Truncation() {}

    /**
     * Returns the entries that a record drops when it is written.
     *
     * <p>Two kinds of entries stay for one more write, because replicas that miss this write may still return the
     * versions that they cover. These are the entries of versions that it has just replaced, and entries that were new
     * to the record, which a reader found on another replica. The second kind is dropped after all if the record would
     * be twice as long as allowed: a writer that never reads brings the same entries each time.
     *
     * @param hasEnded true for an actor that can never mint again
     * @return the entries for {@link VersionSet#without}; empty if there are few enough, or none can be dropped
     */
    public static CausalContext afterWrite(
            VersionSet before, CausalContext seen, VersionSet after, int entriesMax, Predicate<Actor> hasEnded) {
        if (after.context().entries() <= entriesMax) {
            return CausalContext.EMPTY;
        }
        Predicate<Actor> replaced = before::hasLiveOf;
        Predicate<Actor> replaceable = hasEnded.and(replaced.negate());
        CausalContext gentle = excess(
                after, entriesMax, replaceable.and(actor -> before.context().covers(seen.only(actor::equals))));
        boolean isShortEnough = after.context().entries() - gentle.entries() <= 2L * entriesMax;
        return isShortEnough ? gentle : excess(after, entriesMax, replaceable);
    }

    /** Selects whole actors, oldest incarnation first. Actors with a live version stay. */
    static CausalContext excess(VersionSet set, int entriesMax, Predicate<Actor> mayGo) {
        CausalContext context = set.context();
        int left = context.entries();
        TreeSet<Actor> gone = new TreeSet<>();
        for (Actor actor : context.actors()) {
            if (left > entriesMax && !set.hasLiveOf(actor) && mayGo.test(actor)) {
                gone.add(actor);
                left -= context.only(actor::equals).entries();
            }
        }
        return context.only(gone::contains);
    }
}

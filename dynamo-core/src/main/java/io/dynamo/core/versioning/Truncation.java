package io.dynamo.core.versioning;

import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Truncates version vectors that have too many entries, oldest entries first (Dynamo §4.4).
 *
 * <p>Truncation can bring back an overwritten version: without its entry, it looks new when a stale replica returns it.
 * So only stores that ask for it truncate, and only when a coordinator creates a version, never in
 * {@link VersionSet#merge}.
 */
public final class Truncation {

    /** No limit: truncation is off. */
    public static final int OFF = Integer.MAX_VALUE;

    private Truncation() {}

    /**
     * Returns the entries that a record drops when it is written. An entry can be dropped only if its {@link Actor}
     * will never write again and has no live version. Even then, two kinds of entries stay until the next write,
     * because replicas that miss this write may still return the versions that they cover:
     *
     * <ul>
     *   <li>entries of versions that this write has just replaced;
     *   <li>entries in the writer's context that were new to this record. These are dropped anyway if the context would
     *       exceed twice the limit, because a writer that never reads brings the same entries each time.
     * </ul>
     *
     * @param seen the writer's context; {@code before} and {@code after} are the record before and after the write
     * @param hasEnded true for an actor that can never write again
     * @return the entries for {@link VersionSet#without}; empty if there are few enough, or none can be dropped
     */
    public static CausalContext afterWrite(
            VersionSet before, CausalContext seen, VersionSet after, int entriesMax, Predicate<Actor> hasEnded) {
        if (after.context().entries() <= entriesMax) {
            return CausalContext.EMPTY;
        }
        Predicate<Actor> hadLiveVersion = before::hasLiveVersionOf;
        Predicate<Actor> droppable = hasEnded.and(hadLiveVersion.negate());
        CausalContext preferred = oldestExcessEntries(
                after, entriesMax, droppable.and(actor -> before.context().covers(seen.only(actor::equals))));
        boolean isShortEnough = after.context().entries() - preferred.entries() <= 2L * entriesMax;
        return isShortEnough ? preferred : oldestExcessEntries(after, entriesMax, droppable);
    }

    /** Selects actors to drop, oldest first, until the rest fits the limit. Actors with a live version stay. */
    static CausalContext oldestExcessEntries(VersionSet set, int entriesMax, Predicate<Actor> mayDrop) {
        CausalContext context = set.context();
        int left = context.entries();
        TreeSet<Actor> gone = new TreeSet<>();
        for (Actor actor : context.actors()) {
            if (left > entriesMax && !set.hasLiveVersionOf(actor) && mayDrop.test(actor)) {
                gone.add(actor);
                left -= context.only(actor::equals).entries();
            }
        }
        return context.only(gone::contains);
    }
}

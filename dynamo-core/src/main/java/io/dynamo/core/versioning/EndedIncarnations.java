package io.dynamo.core.versioning;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Finds the actors in a context whose incarnations have ended. An incarnation has ended if the context has an actor of
 * a later one of the same member. The answer depends on the context alone, so all replicas with the same record
 * agree. The latest incarnation of each member never counts as ended.
 *
 * <p>A new directory does not know when its predecessor started. If its clock is behind, its incarnation looks ended
 * while it runs, so callers also ask {@link KnownIncarnations#isRunning}.
 */
public final class EndedIncarnations {

    private static final long NEVER = Long.MAX_VALUE;

    private EndedIncarnations() {}

    /** An incarnation of a member, and the start of the next one known. */
    private record Successor(long startedMillis, long nextMillis) {}

    /** Maps each actor of an ended incarnation to the time by which that had ended. */
    public static SortedMap<Actor, Long> ends(CausalContext context) {
        SortedMap<Actor, Long> ends = new TreeMap<>();
        SortedMap<Integer, Successor> earliest = new TreeMap<>();
        List<Actor> actors = context.actors();
        for (int place = actors.size() - 1; place >= 0; place--) {
            Actor actor = actors.get(place);
            long startedMillis = Incarnation.startedMillis(actor);
            Successor later = earliest.get(Incarnation.tagOf(actor));
            Successor incarnation = later != null && later.startedMillis() == startedMillis
                    ? later
                    : new Successor(startedMillis, later == null ? NEVER : later.startedMillis());
            earliest.put(Incarnation.tagOf(actor), incarnation);
            if (incarnation.nextMillis() != NEVER) {
                ends.put(actor, incarnation.nextMillis());
            }
        }
        return ends;
    }

    /**
     * Returns the part of a context that was minted by incarnations known to have ended before an instant.
     *
     * @param millis the instant, in milliseconds since 1970
     * @return the dots of these incarnations; may be empty
     */
    public static CausalContext endedBefore(CausalContext context, long millis) {
        SortedMap<Actor, Long> ends = ends(context);
        return context.only(actor -> ends.getOrDefault(actor, NEVER) <= millis);
    }
}

package io.dynamo.core.versioning;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Finds the {@linkplain Actor actors} in a context that will never write again, because their
 * {@linkplain Incarnation incarnations} have ended. An incarnation has ended if the context has an actor of a later one
 * of the same member. The answer depends on the context alone, so all replicas with the same record agree. The latest
 * incarnation of each member never counts as ended.
 *
 * <p>A node with a new data directory does not know when it last started. If its clock is behind, its running
 * incarnation looks older than the previous one and thus appears to have ended, so callers also ask
 * {@link KnownIncarnations#isRunning}.
 */
public final class EndedIncarnations {

    private static final long NEVER = Long.MAX_VALUE;

    private EndedIncarnations() {}

    /** The start of an incarnation, and the start of the member's next one; {@code NEVER} if none is known. */
    private record Successor(long startedMillis, long nextStartMillis) {}

    /** Maps each actor of an ended incarnation to the start time of the member's next incarnation. */
    public static SortedMap<Actor, Long> endTimes(CausalContext context) {
        SortedMap<Actor, Long> ends = new TreeMap<>();
        // Actors are visited newest first. This holds the last one's incarnation per member tag (a hash of its id).
        SortedMap<Integer, Successor> earliest = new TreeMap<>();
        List<Actor> actors = context.actors();
        for (int i = actors.size() - 1; i >= 0; i--) {
            Actor actor = actors.get(i);
            long startedMillis = Incarnation.startedMillis(actor);
            Successor later = earliest.get(Incarnation.tagOf(actor));
            Successor incarnation = later != null && later.startedMillis() == startedMillis
                    ? later
                    : new Successor(startedMillis, later == null ? NEVER : later.startedMillis());
            earliest.put(Incarnation.tagOf(actor), incarnation);
            if (incarnation.nextStartMillis() != NEVER) {
                ends.put(actor, incarnation.nextStartMillis());
            }
        }
        return ends;
    }

    /** Returns the part of a context whose incarnations had ended by an instant, in milliseconds since 1970. */
    public static CausalContext endedBefore(CausalContext context, long millis) {
        SortedMap<Actor, Long> ends = endTimes(context);
        return context.only(actor -> ends.getOrDefault(actor, NEVER) <= millis);
    }
}

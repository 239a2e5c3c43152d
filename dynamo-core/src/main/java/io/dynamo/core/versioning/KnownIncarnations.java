package io.dynamo.core.versioning;

import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Tracks the latest known {@link Incarnation} of each member, to determine which earlier ones have ended. Incarnations
 * of a member follow one another, and on one directory their start times only grow. So all that started before the
 * latest have ended, and their {@linkplain Actor actors} never create another version.
 *
 * <p>This does not hold if a data directory and a copy of it run at the same time. Even then, version ids stay unique.
 *
 * <p>Thread-safe.
 */
public final class KnownIncarnations {

    // By member id.
    private final ConcurrentSkipListMap<String, Latest> latest = new ConcurrentSkipListMap<>();

    /** {@code tag} is a hash of the member id, which its actors carry too; {@code directory} is a short id. */
    private record Latest(int tag, int directory, long startedMillis) {}

    public KnownIncarnations() {}

    /**
     * Records a running incarnation. A late report of an earlier one on the same directory is ignored.
     *
     * @param startedMillis its start by its own clock; 0 if unknown, which is ignored
     */
    public void recordRunning(String member, byte[] directory, long startedMillis) {
        latest.merge(
                member,
                new Latest(Incarnation.tagOf(member), Incarnation.tagOf(directory), startedMillis),
                (before, now) -> before.directory() == now.directory() && before.startedMillis() >= now.startedMillis()
                        ? before
                        : now);
    }

    /** Returns whether an actor was created by the latest known incarnation of a member. */
    public boolean isRunning(Actor actor) {
        return latest.values().stream()
                .anyMatch(known -> known.tag() == Incarnation.tagOf(actor)
                        && known.startedMillis() == Incarnation.startedMillis(actor));
    }

    /**
     * Returns whether the incarnation that created an actor is known to have ended.
     *
     * @return true only if a later incarnation of the same member was recorded; false if nothing is known of the
     *     member
     */
    public boolean hasEnded(Actor actor) {
        int tag = Incarnation.tagOf(actor);
        long started = Incarnation.startedMillis(actor);
        boolean isKnown = false;
        for (Latest known : latest.values()) {
            if (known.tag() == tag) {
                // Two members may share a tag. The actor must then be older than the latest incarnation of both.
                if (started >= known.startedMillis()) {
                    return false;
                }
                isKnown = true;
            }
        }
        return isKnown;
    }
}

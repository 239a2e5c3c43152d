package io.dynamo.core.versioning;

import java.util.HexFormat;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Tracks the latest known incarnation of each data directory, to determine which earlier ones have ended. Incarnations
 * of a directory follow one another and their start times only grow. So all that started before the latest have ended,
 * and their actors never mint again.
 *
 * <p>This does not hold if a directory and a copy of it run at the same time. The uniqueness of dots does not depend on
 * it.
 *
 * <p>Thread-safe.
 */
public final class KnownIncarnations {

    // By directory id; one for each member.
    private final ConcurrentSkipListMap<String, Latest> latest = new ConcurrentSkipListMap<>();

    private record Latest(int tag, long startedMillis) {}

    public KnownIncarnations() {}

    /**
     * Records a running incarnation. Late news of an earlier one changes nothing.
     *
     * @param startedMillis its start by its own clock; 0 if unknown, which is ignored
     */
    public void heard(byte[] directory, long startedMillis) {
        latest.merge(
                HexFormat.of().formatHex(directory),
                new Latest(Incarnation.tagOf(directory), startedMillis),
                (before, now) -> before.startedMillis() >= now.startedMillis() ? before : now);
    }

    /**
     * Returns whether the incarnation that drew an actor is known to have ended.
     *
     * @return true only if a later incarnation of the same directory was recorded; false if nothing is known of the
     *     directory
     */
    public boolean hasEnded(Actor actor) {
        int tag = Incarnation.tagOf(actor);
        long started = Incarnation.startedMillis(actor);
        boolean isKnown = false;
        for (Latest known : latest.values()) {
            if (known.tag() == tag) {
                // Two directories may share a tag: then it must have ended by the latest incarnation of both.
                if (started >= known.startedMillis()) {
                    return false;
                }
                isKnown = true;
            }
        }
        return isKnown;
    }
}

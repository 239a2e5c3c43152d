package io.dynamo.core.coordinator;

import io.dynamo.core.versioning.Actor;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.EndedIncarnations;
import io.dynamo.core.versioning.VersionSet;
import java.util.function.Predicate;

/**
 * Names the writes that the result of a read must include (Dynamo §6.4: read your writes). The coordinator checks the
 * merged answers, so that replicas need not know of sessions.
 *
 * @param seen the context of the key that the session has seen
 * @param isExpired whether the session is too old to be guaranteed: the writes that it has seen may have been purged
 * @param prunedBeforeMillis entries of incarnations that ended before this time may have been pruned, and are not
 *     required
 * @param isRunning selects the actors of running incarnations, whose entries are never pruned
 */
public record SessionGuarantee(
        CausalContext seen, boolean isExpired, long prunedBeforeMillis, Predicate<Actor> isRunning) {

    /** No session: the read may return any version. */
    public static final SessionGuarantee NONE = new SessionGuarantee(CausalContext.EMPTY, false, 0, actor -> false);

    boolean isKeptBy(VersionSet found) {
        return seen.isEmpty() || found.context().covers(seen);
    }

    /**
     * Returns whether the read may succeed with these versions: each write of the session is included, expired or
     * pruned.
     */
    boolean isSatisfiedBy(VersionSet found) {
        return isExpired
                || isKeptBy(found)
                || found.context().join(pruned(found)).covers(seen);
    }

    /**
     * Returns the entries that may have been pruned. An entry is pruned as a whole, so a partly known one is still
     * there.
     */
    private CausalContext pruned(VersionSet found) {
        return EndedIncarnations.endedBefore(found.context().join(seen), prunedBeforeMillis)
                .only(actor -> found.context().highest(actor) == 0 && !isRunning.test(actor));
    }

    boolean isNone() {
        return seen.isEmpty();
    }
}

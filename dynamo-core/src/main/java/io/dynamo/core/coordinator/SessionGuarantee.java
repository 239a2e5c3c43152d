package io.dynamo.core.coordinator;

import io.dynamo.core.versioning.Actor;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.EndedIncarnations;
import io.dynamo.core.versioning.Incarnation;
import io.dynamo.core.versioning.VersionSet;
import java.util.function.Predicate;

/**
 * Describes the writes that the result of a read must include (Dynamo §6.4: read your writes). The coordinator checks
 * the merged answers, so that replicas need not know of sessions.
 *
 * <p>Version vectors are pruned of the entries of old {@linkplain Incarnation incarnations}. An entry that the session
 * has seen may thus be gone from every replica, and the read must not wait for it.
 *
 * @param seen the context of the key that the session has seen
 * @param isExpired whether the session is too old to be guaranteed: the writes that it has seen may have been purged
 * @param prunedBeforeMillis entries of incarnations that ended before this time may have been pruned
 * @param isRunning selects the {@linkplain Actor actors} of running incarnations, whose entries are never pruned
 */
public record SessionGuarantee(
        CausalContext seen, boolean isExpired, long prunedBeforeMillis, Predicate<Actor> isRunning) {

    /** No session: the read may return any version. */
    public static final SessionGuarantee NONE = new SessionGuarantee(CausalContext.EMPTY, false, 0, actor -> false);

    boolean isCoveredBy(VersionSet found) {
        return seen.isEmpty() || found.context().covers(seen);
    }

    /** Returns whether the read may succeed: the session has expired, or each of its writes is found or pruned. */
    boolean isSatisfiedBy(VersionSet found) {
        return isExpired
                || isCoveredBy(found)
                || found.context().join(possiblyPruned(found)).covers(seen);
    }

    /**
     * Returns the entries that may have been pruned. An entry is pruned as a whole, so an actor that still appears in
     * the found context has not been pruned.
     */
    private CausalContext possiblyPruned(VersionSet found) {
        return EndedIncarnations.endedBefore(found.context().join(seen), prunedBeforeMillis)
                .only(actor -> found.context().highestCounter(actor) == 0 && !isRunning.test(actor));
    }

    boolean isNone() {
        return seen.isEmpty();
    }
}

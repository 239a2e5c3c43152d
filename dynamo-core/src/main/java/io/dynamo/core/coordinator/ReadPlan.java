package io.dynamo.core.coordinator;

/**
 * Holds the resolved options of a read (Dynamo §4.5).
 *
 * @param r the number of answers needed
 * @param pr the number of them that must come from primaries
 * @param askAll whether all N replicas are asked at once
 * @param session the writes that the result must include
 * @param isForClient whether the caller is a remote client, which can try another node
 * @param isPrDefault whether {@code pr} is 1 only by default, so that the caller may lower it
 * @param isForUpdate whether the read asks the key's {@link Sequencer} first
 */
public record ReadPlan(
        int r,
        int pr,
        boolean askAll,
        long timeoutNanos,
        boolean trace,
        SessionGuarantee session,
        boolean isForClient,
        boolean isPrDefault,
        boolean isForUpdate) {

    /** Creates the plan of this node's own read without a session. */
    public ReadPlan(int r, int pr, boolean askAll, long timeoutNanos, boolean trace) {
        this(
                r,
                pr,
                askAll,
                timeoutNanos,
                trace,
                SessionGuarantee.NONE,
                /* isForClient= */ false,
                /* isPrDefault= */ false,
                /* isForUpdate= */ false);
    }

    ReadPlan withTimeout(long leftNanos) {
        return new ReadPlan(r, pr, askAll, leftNanos, trace, session, isForClient, isPrDefault, isForUpdate);
    }
}

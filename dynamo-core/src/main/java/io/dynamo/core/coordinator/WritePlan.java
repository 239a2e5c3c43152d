package io.dynamo.core.coordinator;

/**
 * Holds the resolved options of a write (Dynamo §4.5).
 *
 * @param w the number of acknowledgements needed
 * @param pw the number of them that must come from primaries
 * @param durable the number of replicas that must have synced the write to disk
 */
public record WritePlan(int w, int pw, int durable, long timeoutNanos, boolean trace) {

    /** Returns the same plan with the time that is left. */
    public WritePlan withTimeout(long leftNanos) {
        return new WritePlan(w, pw, durable, leftNanos, trace);
    }
}

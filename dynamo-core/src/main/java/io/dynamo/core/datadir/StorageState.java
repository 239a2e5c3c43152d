package io.dynamo.core.datadir;

/** Whether a node's storage accepts writes, from best to worst. Heartbeats carry the ordinal, so never reorder. */
public enum StorageState {
    /** The storage accepts all writes. */
    WRITABLE,
    /** The storage works, but writes arrive faster than it completes them, so the node rejects some. */
    OVERLOADED,
    /** The storage has reached its size limit, and rejects new data. Reads and deletes continue. */
    FULL,
    /** The storage accepts no writes, because a write has failed or is overdue. */
    FAILED;

    /** Returns whether the node cannot store new data, even at a low write rate. */
    public boolean rejectsNewData() {
        return this == FULL || this == FAILED;
    }
}

package io.dynamo.core.datadir;

/** Whether a node's storage accepts writes, from best to worst. Heartbeats carry the index, so never reorder. */
public enum StorageState {
    /** The storage accepts all writes. */
    WRITABLE,
    /** The storage works, but writes arrive faster than it completes them, so the node rejects some. */
    OVERLOADED,
    /** The storage has reached its size limit, and rejects new data. Reads and deletes continue. */
    FULL,
    /** The storage accepts no writes, because a write has failed or is overdue. */
    FAILED;

    /** Returns whether the node would fail to store its copy of new data, however slowly that arrives. */
    public boolean rejectsNewData() {
        return this == FULL || this == FAILED;
    }
}

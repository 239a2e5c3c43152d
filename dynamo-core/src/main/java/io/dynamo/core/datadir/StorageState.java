package io.dynamo.core.datadir;

/** Whether a node's storage accepts writes, from best to worst. */
public enum StorageState {
    /** The storage accepts all writes. */
    WRITABLE,
    /** The storage works, but writes arrive faster than it completes them, so the node rejects some. */
    OVERLOADED,
    /** The storage works, but its commits take so long that a quorum must not depend on this node. */
    SLOW,
    /** The storage has reached its size limit, and rejects new data. Reads and deletes continue. */
    FULL,
    /** The storage accepts no writes, because a write has failed or is overdue. */
    FAILED;

    /** Returns whether the node cannot store new data, even at a low write rate. */
    public boolean rejectsNewData() {
        return this == FULL || this == FAILED;
    }

    /** Returns whether the storage works, but does not keep up. */
    public boolean delaysWrites() {
        return this == OVERLOADED || this == SLOW;
    }

    /** Returns whether writes could fail if another node were stopped. */
    public boolean blocksReadiness() {
        return this == SLOW || rejectsNewData();
    }
}

package io.dynamo.tests.check;

/**
 * Lists every reason for which a checker accepts a result that would otherwise be a violation. The table "Exemptions" in
 * docs/internals/simulation.md quotes, for each of them, the sentence of the user documentation that allows it.
 */
public enum Exemption {
    /** A write is lost, after faults destroyed data on W nodes and left no copy of it on any disk or snapshot. */
    ALL_COPIES_DESTROYED,
    /** A read misses a write. Their quorums of primaries need not overlap, and R + W ≤ N or a fault may hide its holders. */
    QUORUMS_DO_NOT_OVERLAP,
    /** A read or a watch misses a write, and replicas have lost data since that write began. */
    READ_AFTER_DATA_LOSS,
    /** A write survives a later delete or put by key. A primary lacked it, and a read could have missed it too. */
    UNSEEN_BY_DELETE,
    /** A deleted or overwritten value returns from a snapshot that the operator has accepted. */
    ACCEPTED_SNAPSHOT,
    /** A sibling expires, because a replica lacked the sibling that extends its lifetime. */
    EXTENSION_ARRIVED_LATE,
    /** An expired value returns with a write that has read it in time, and that no delete or put could clear. */
    EXPIRED_VALUE_UNSEEN,
    /** Most clocks are wrong, so a key expires early or late on some or all primaries, or a later {@code lww} write wins with a lower timestamp. */
    NO_MAJORITY_OF_CLOCKS,
    /** An earlier write wins in an {@code lww} store, and the clocks differed by more than the time between the two. */
    CLOCKS_CHOOSE_THE_WINNER,
    /** An overwritten value appears as a sibling, and two coordinators had executed its write. */
    EXECUTED_TWICE,
    /** An edit that had lost to a delete returns, because a call that has missed the delete has created the record. */
    EDIT_OF_RECREATED_RECORD,
    /** Deleted content returns with a later put that has missed both the delete and this content. */
    PUT_OVERRULES_DELETE,
    /** A watch shows an expired key again, with a concurrent update, before it has expired on the slowest clock. */
    UPDATED_WHILE_EXPIRING,
    /** A read is older than its session, and reports that the session has expired. */
    SESSION_EXPIRED,
    /** A removal takes an old add that was compacted since its read. A delete must have missed another removal too. */
    REMOVAL_BESIDE_COMPACTION,

    /** A key has more siblings than its limit, because several coordinators each applied the limit. */
    SIBLINGS_MERGED_BEYOND_LIMIT,
    /** A node that is joining, leaving or without storage refuses a write, because no other coordinator reaches W nodes. */
    NO_COORDINATOR_WITH_STORAGE
}

package io.dynamo.api.admin;

/** The treatment of concurrent writes in a store (Dynamo §4.4). Once a store has a mode, it keeps it. */
public enum StoreMode {
    /** The store has not been opened or written yet. */
    UNDECIDED,
    /** The last write wins: see {@link io.dynamo.api.Reconciler#lastWriteWins()}. */
    LWW,
    /** All are kept as siblings, and merged on read. */
    SIBLINGS
}

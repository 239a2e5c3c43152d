package io.dynamo.api.admin;

/** How a store handles concurrent writes (Dynamo §4.4). Once a store has a mode, it keeps it. */
public enum StoreMode {
    /** The store has not been opened or written yet. */
    UNDECIDED,
    /** The last write wins: see {@link io.dynamo.api.Reconciler#lastWriteWins()}. */
    LWW,
    /** Concurrent writes are kept as siblings, and are merged when the key is read. */
    SIBLINGS
}

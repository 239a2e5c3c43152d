package io.dynamo.spi;

/**
 * The separate key spaces of a storage engine, like column families. Engines store them by name, so constants are never
 * removed or renamed.
 */
public enum KeySpace {
    /** The node's own metadata, such as its identity, the id of its current run (incarnation) and its clock. */
    META,
    /** One record for each key: its versions and their causal context. */
    RECORDS,
    /** The ids of recent writes, so that a retry is not applied twice. */
    WRITE_IDS,
    /** Hints: writes stored for other nodes until these are reachable (Dynamo §4.6). */
    HINTS,
    /** What follows from the records: their digests for the Merkle trees (Dynamo §4.7), queues, and index entries. */
    MERKLE
}

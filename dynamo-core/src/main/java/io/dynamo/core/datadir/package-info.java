/**
 * The data directory of a node: its identity, its incarnations, and recovery after disk loss or the start of an old
 * backup.
 *
 * <p>{@link io.dynamo.core.datadir.RecoveryState} knows which partitions may be incomplete. Their reads are rejected,
 * writes are accepted. Recovery compares each of them with all its other primaries.
 *
 * <pre>
 * new directory ──► UNKNOWN ── no member knows an earlier directory ──► FIRST_START
 *                      │                                                    │
 *                      └──── a member knows an earlier directory ◄──────────┘
 *                                           ▼
 *                                       DATA_LOST ──── all partitions recovered ──► COMPLETE
 *                                                                                      ▲
 * any state ── the directory is an old copy ──► ROLLED_BACK ── all partitions recovered ┘
 * </pre>
 *
 * <p>An old copy is noticed by the storage engine (synced writes are missing), by a member that has seen a later state,
 * or by another member's purge numbers ({@link io.dynamo.core.datadir.PurgeHistory}). In the last case,
 * the node stops unless an operator has accepted the snapshot. Reasons: ADR 0024, ADR 0033.
 *
 * <p>Start with {@link io.dynamo.core.datadir.MetaKey}, which lists all that is stored here. May use {@code config},
 * {@code merkle}, {@code ring} and {@code versioning}. Called from any thread.
 */
@NullMarked
package io.dynamo.core.datadir;

import org.jspecify.annotations.NullMarked;

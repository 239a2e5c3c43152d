/**
 * A node's replica of the data (Dynamo §4.5): reads, merges and writes one record at a time, as a primary of its key or
 * as a fallback with a hint. Hinted handoff, Merkle trees and tombstones take part in the commits as a {@link
 * io.dynamo.core.replica.CommitParticipant}.
 *
 * <p>Tasks of a lane read the storage engine directly, but only stage their changes. At the end of a
 * {@linkplain io.dynamo.core.runtime.Lane drain}, all staged changes are committed as one batch:
 *
 * <pre>
 * request ──► Replica ── stage ──► UncommittedRecords ── end of drain ──► CommitQueue ──► storage engine
 *                                         │                                                    │
 *             later tasks read it from here          replies that depend on it are sent ◄──────┘
 * </pre>
 *
 * <p>If a commit fails, its staged records and the cache are dropped, and waiting replies report the failure. The
 * incarnation ends, because other replicas may have received the lost writes: their dots must not be used again. The
 * node coordinates writes again as soon as a new incarnation is on disk ({@link
 * io.dynamo.core.datadir.IncarnationStore}).
 *
 * <p>Start with {@link io.dynamo.core.replica.Replica}. May use {@code datadir}, {@code events}, {@code merkle},
 * {@code ring}, {@code runtime} and {@code versioning}. Confined to lanes unless a class says otherwise.
 */
@NullMarked
package io.dynamo.core.replica;

import org.jspecify.annotations.NullMarked;

/**
 * Hinted handoff (Dynamo §4.6): delivers hints and missed writes to primaries that are reachable again.
 *
 * <p>If a primary misses a write, a fallback stores a hint for it, on disk:
 *
 * <pre>
 * write ──► rejected: hints.bytes is reached; the coordinator asks the next node
 *   │
 *   ▼
 * STORED ◄── rejected, or no answer within 5 s, or changed meanwhile ──┐
 *   │                                                                  │
 *   └── a primary is reachable, and the rate limit permits ──────► SENDING ── acknowledged by all targets ──► deleted
 * </pre>
 *
 * <p>A crash may undo the deletion: then the hint is delivered once more. If the primaries of the key have changed, the
 * hint goes to the new ones. If this node has become a primary, the hint becomes its own record.
 *
 * <p>If no fallback is available, as in a cluster of N nodes, the coordinator remembers the missed write in memory: the
 * key and the primaries without an acknowledgement. The record is sent in its current state. A missed write that is
 * forgotten is found by anti-entropy.
 *
 * <p>Start with {@link io.dynamo.core.handoff.Handoff}. May use {@code admission}, {@code peer}, {@code replica},
 * and the packages below them. Confined to lanes.
 */
@NullMarked
package io.dynamo.core.handoff;

import org.jspecify.annotations.NullMarked;

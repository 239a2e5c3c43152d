/**
 * Removal of tombstones. A tombstone may go only when no older version of its key is left anywhere, or the deleted
 * value would come back (traps T12). So the first primary of a partition runs a round in four steps:
 *
 * <pre>
 * periodic check: a record has been deleted for long enough, and all members are connected
 *   │
 *   ▼
 * PREPARE   each primary has the same tombstone, synced
 *   ▼
 * QUIESCE   no member has a hint, request or exchange that could bring back an older version; polled every second
 *   ▼
 * (wait until older messages in the network have expired: message.lifetime)
 *   ▼
 * CONFIRM   no member has restarted or stored a hint for the key meanwhile
 *   ▼
 * COMMIT    each primary deletes the record, if it is unchanged; each member stores the number of the round
 * </pre>
 *
 * <p>If a member does not agree, the round ends, and the tombstone stays until a later one. So a member that is down
 * blocks all purging. A primary that misses the commit learns of it when it compares its records with another primary.
 * Version-vector entries of ended incarnations are removed in the same way. Expired values become
 * tombstones first. Reasons: ADR 0028, ADR 0029, ADR 0032.
 *
 * <p>{@link io.dynamo.core.tombstone.PurgeLimits} bounds how much of this work a node has in flight.
 *
 * <p>Start with {@link io.dynamo.core.tombstone.PurgeRound}. May use {@code admission}, {@code peer},
 * {@code replica}, and the packages below them. Confined to lanes.
 */
@NullMarked
package io.dynamo.core.tombstone;

import org.jspecify.annotations.NullMarked;

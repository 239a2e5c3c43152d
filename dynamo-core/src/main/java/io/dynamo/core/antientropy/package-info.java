/**
 * Synchronizes the replicas of a partition by comparing Merkle trees, so that missed writes are repaired without any
 * read (Dynamo §4.7).
 *
 * <p>Two primaries compare each partition once per {@code anti-entropy.interval}. An exchange takes these steps:
 *
 * <pre>
 * roots ── all equal ──► EQUAL
 *   │ └── a tree must be built first ──► BUSY, again after 1 s
 *   ▼
 * inner nodes that differ, level by level
 *   ▼
 * keys below them, in pages
 *   ▼
 * (wait 2 s: writes in flight look like differences)
 *   ▼
 * records ── each side sends what the other lacks ──► COMPLETE
 *     └── too many, or some failed ──► PARTIAL or TAKEN, again after 1 s
 * </pre>
 *
 * <p>Three timeouts in a row, or a refusal, end it as GIVEN_UP. {@code PartitionRecovery} repeats exchanges to
 * restore the data of a node that has lost its disk, or runs on an old copy of it. A new primary of a partition begins
 * with an exchange that copies whole ranges of records after the roots ({@code RangeCopy}), and is BUSY for the others
 * until then. {@code RedundancyCheck} triggers one comparison of every partition after data loss.
 *
 * <p>Start with {@link io.dynamo.core.antientropy.AntiEntropy}. May use {@code admission}, {@code peer}, {@code
 * replica}, {@code tombstone}, and the packages below them. Confined to lanes.
 */
@NullMarked
package io.dynamo.core.antientropy;

import org.jspecify.annotations.NullMarked;

/**
 * Changes the members and the quorums of a running cluster (Dynamo §4.8.1, §4.9; ADR 0037).
 *
 * <p>A majority of the partition owners chooses each cluster state by Paxos. Every node stores a state before using it.
 *
 * <pre>
 * STABLE ──── a change is chosen ────────────────► COPYING
 * COPYING ─── all new primaries have the data ───► SWITCHING
 * SWITCHING ─ all members read from them ──────► STABLE
 * </pre>
 *
 * <p>Start with {@link io.dynamo.core.change.ClusterStateService}. May use {@code link} and the packages below it.
 * Confined to the control lane.
 */
@NullMarked
package io.dynamo.core.change;

import org.jspecify.annotations.NullMarked;

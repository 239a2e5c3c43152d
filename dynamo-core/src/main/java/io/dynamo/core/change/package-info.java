/**
 * Changes the members and the quorums of a running cluster (Dynamo §4.8.1, §4.9; ADR 0037).
 *
 * <p>A majority of the owners chooses each cluster state by Paxos, and every node stores a state before it uses it.
 *
 * <pre>
 * STABLE ──── a change is chosen ────────────────► COPYING
 * COPYING ─── all new owners have their data ────► SWITCHING
 * SWITCHING ─ all members read the new owners ───► STABLE
 * </pre>
 *
 * <p>Start with {@link io.dynamo.core.change.ClusterStates}. May use {@code link} and the packages below it. Confined to
 * the control lane.
 */
@NullMarked
package io.dynamo.core.change;

import org.jspecify.annotations.NullMarked;

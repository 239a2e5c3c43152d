/**
 * Limits the operations in flight, and slows background work down while requests take too long (Dynamo §6.5).
 *
 * <p>The throttle sets the share of their configured rates that handoff, anti-entropy and indexing get. It starts at
 * 1/32 and changes after each step of 1,000 requests or 2 s:
 *
 * <pre>
 * up to 1 % of the requests are slow ──► share * 1.5, at most + 1/32; only * 1.1 near the share that proved too high
 * more than 1 %, for the first time ───► unchanged: it may be chance, or a pause of the process
 * more than 1 %, once more ────────────► share / 2, at least 1/256
 * </pre>
 *
 * <p>A request is slow if it takes 1.3 times the p99 without background work, within fixed limits. Heartbeats carry
 * each node's share. The smallest one applies, as background work of one node slows down requests of others.
 *
 * <p>Start with {@link io.dynamo.core.admission.BackgroundThrottle}. May use {@code metrics}, {@code peer} and {@code
 * wire}. Called from any thread.
 */
@NullMarked
package io.dynamo.core.admission;

import org.jspecify.annotations.NullMarked;

/**
 * Watches the other members (Dynamo §4.8.3): links, failure detection, and the routing table that is built from the
 * links.
 *
 * <p>A member gets a heartbeat every 200 ms until it answers, then every second. Only an answer makes a link, and only
 * to the incarnation that answered. Nodes with different settings do not link. The link ends after 3.2 s without a
 * heartbeat. Whether a linked member is suspected, and so asked last, depends on its answers to requests:
 *
 * <pre>
 * UNREACHABLE ─── link ──────────► UP
 * UP ──────────── no answer ─────► SUSPECTED, after failure-detector.suspect-after, probes included
 * SUSPECTED ───── 1 s later ─────► PROBING
 * PROBING ─────── no answer ─────► SUSPECTED, for twice as long, up to 30 s
 * PROBING ─────── any answer ────► UP, also directly from SUSPECTED
 * any state ───── link lost ─────► UNREACHABLE
 * </pre>
 *
 * <p>Start with {@link io.dynamo.core.link.PeerLink}. May use {@code peer} and the packages below it. Confined to the
 * control lane; links can be read from any thread.
 */
@NullMarked
package io.dynamo.core.link;

import org.jspecify.annotations.NullMarked;

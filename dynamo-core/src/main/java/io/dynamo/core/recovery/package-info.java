/**
 * Recognizes a node that has lost its disk, or runs on an old copy of it.
 *
 * <p>Heartbeats carry the id of the sender's data directory:
 *
 * <pre>
 * known directory ───────────────────────────────────► accepted; an old copy of it must recover first
 * new directory, the old one unresponsive for 3.2 s ─► accepted as its successor; the node must recover its data
 * new directory, the old one still responding ───────► refused for now: two processes may use this node id
 * replaced directory ────────────────────────────────► refused permanently: the node stops
 * </pre>
 *
 * <p>The data itself comes back by anti-entropy. May use {@code link} and the packages below it. Confined to the
 * control lane.
 */
@NullMarked
package io.dynamo.core.recovery;

import org.jspecify.annotations.NullMarked;

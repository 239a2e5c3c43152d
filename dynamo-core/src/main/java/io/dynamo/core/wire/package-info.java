/**
 * Defines the messages between nodes, one class for each protocol.
 *
 * <p>Uses {@code versioning}, {@code merkle}, {@code datadir} and the api. Messages are immutable records, safe for any
 * thread. Within one process they are passed as objects, without encoding.
 */
@NullMarked
package io.dynamo.core.wire;

import org.jspecify.annotations.NullMarked;

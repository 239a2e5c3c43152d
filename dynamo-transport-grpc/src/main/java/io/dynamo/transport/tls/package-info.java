/**
 * Decides which certificates are trusted and explains failed handshakes, in the same way for nodes and clients.
 * Not part of the API.
 *
 * <p>Thread-safe.
 */
@NullMarked
package io.dynamo.transport.tls;

import org.jspecify.annotations.NullMarked;

/**
 * Serves remote clients on a node: the gRPC services {@code dynamo.v1.KeyValue}, {@code Documents} and {@code Admin}.
 *
 * <p>Thread: called on event loops; never blocks.
 */
@NullMarked
package io.dynamo.client.service;

import org.jspecify.annotations.NullMarked;

/**
 * Serves remote clients on a node: the gRPC services {@code dynamo.v1.KeyValue} and {@code Admin}.
 *
 * <p>The services are called on event loops, and never block.
 */
@NullMarked
package io.dynamo.transport.service;

import org.jspecify.annotations.NullMarked;

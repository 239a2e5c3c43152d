/** Resolves the host names of nodes for gRPC channels. Used by both the transport and the client. */
@NullMarked
package io.dynamo.transport.dns;

import org.jspecify.annotations.NullMarked;

/** Resolves host names and registers the providers that gRPC channels need, for the transport and the client. */
@NullMarked
package io.dynamo.transport.dns;

import org.jspecify.annotations.NullMarked;

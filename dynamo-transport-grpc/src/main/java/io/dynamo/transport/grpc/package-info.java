/**
 * The transport between nodes over gRPC. Each node opens one long-lived stream to each node that it sends to.
 *
 * <p>Depends only on the SPI, gRPC and protobuf, not on the core or its messages. The node's event loops
 * ({@code dynamo-grpc-NODE-…}, one by default) send, receive and call the receiver. A second thread runs only while
 * host names are resolved or certificate files are read again.
 */
@NullMarked
package io.dynamo.transport.grpc;

import org.jspecify.annotations.NullMarked;

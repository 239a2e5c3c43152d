/** Packs frames into gRPC messages, for the streams of members and of clients. */
@NullMarked
package io.dynamo.transport.frames;

import org.jspecify.annotations.NullMarked;

/**
 * Encodes the messages between nodes as frames. No other package uses protobuf.
 *
 * <p>May use {@code wire} and the packages below it. Thread-safe.
 */
@NullMarked
package io.dynamo.core.codec;

import org.jspecify.annotations.NullMarked;

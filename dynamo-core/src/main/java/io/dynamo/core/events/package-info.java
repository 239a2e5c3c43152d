/**
 * Reports what this node does. Each event is emitted once, to {@link io.dynamo.core.events.EventSink}; counters
 * ({@code metrics}), log lines ({@link io.dynamo.core.events.EventLog}) and the listeners of applications subscribe to
 * it.
 *
 * <p>May use only the api, the SPI, {@code ring} and {@code io.dynamo.internal}. Thread-safe.
 */
@NullMarked
package io.dynamo.core.events;

import org.jspecify.annotations.NullMarked;

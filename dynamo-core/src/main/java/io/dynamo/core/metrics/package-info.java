/**
 * Counts what a node does and how long its requests take, for monitoring and for the throttle of background work.
 *
 * <p>Start with {@link io.dynamo.core.metrics.NodeStats}. May use {@code events}. Called from any thread.
 */
@NullMarked
package io.dynamo.core.metrics;

import org.jspecify.annotations.NullMarked;

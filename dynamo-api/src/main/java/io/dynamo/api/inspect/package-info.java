/**
 * Exposes the ring, records and events of one node to tools and tests. Start at
 * {@link io.dynamo.api.inspect.NodeInspector#of} or {@link io.dynamo.api.inspect.EventSubscription#open}.
 *
 * <p>This package reflects implementation details, so it may change in any release. Thread-safe.
 */
@NullMarked
package io.dynamo.api.inspect;

import org.jspecify.annotations.NullMarked;

/**
 * For tools and tests: the ring, records and events of one node. Start at {@link
 * io.dynamo.api.inspect.NodeInspector#of} or {@link io.dynamo.api.inspect.EventSubscription#open}.
 *
 * <p>This package shows how a node works inside, so it may change in any release. Thread-safe.
 */
@NullMarked
package io.dynamo.api.inspect;

import org.jspecify.annotations.NullMarked;

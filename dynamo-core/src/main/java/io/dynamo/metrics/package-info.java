/** Binds a node's metrics, and the calls of a node or client, to Micrometer. May use all packages of core. Thread-safe. */
@NullMarked
package io.dynamo.metrics;

import org.jspecify.annotations.NullMarked;

/** Binds a node's metrics to Micrometer. May use all packages of core. Thread-safe. */
@NullMarked
package io.dynamo.metrics;

import org.jspecify.annotations.NullMarked;

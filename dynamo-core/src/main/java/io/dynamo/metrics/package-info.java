/** Binds a node's metrics to Micrometer. May use all packages of core. Thread: any. */
@NullMarked
package io.dynamo.metrics;

import org.jspecify.annotations.NullMarked;

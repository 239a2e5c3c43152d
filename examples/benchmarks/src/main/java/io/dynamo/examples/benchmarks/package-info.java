/** Benchmarks of single components, and programs that measure whole clusters for {@code docs/measurements.md}. */
@NullMarked
package io.dynamo.examples.benchmarks;

import org.jspecify.annotations.NullMarked;

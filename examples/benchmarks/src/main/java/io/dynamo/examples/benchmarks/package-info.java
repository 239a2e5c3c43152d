/** Benchmarks of single components, and programs that measure whole clusters for {@code docs/performance.md}. */
@NullMarked
package io.dynamo.examples.benchmarks;

import org.jspecify.annotations.NullMarked;

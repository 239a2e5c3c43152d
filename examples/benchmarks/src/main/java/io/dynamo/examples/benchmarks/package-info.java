/** Benchmarks of single components, and programs that measure whole clusters. */
@NullMarked
package io.dynamo.examples.benchmarks;

import org.jspecify.annotations.NullMarked;

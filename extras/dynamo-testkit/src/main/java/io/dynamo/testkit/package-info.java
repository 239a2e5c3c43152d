/**
 * Helps test applications and plug-ins. {@link io.dynamo.testkit.SimulatedCluster} runs a whole cluster in a unit test;
 * the package {@code contract} has the tests of storage engines and transports.
 */
@NullMarked
package io.dynamo.testkit;

import org.jspecify.annotations.NullMarked;

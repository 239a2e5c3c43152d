/**
 * Runs the random simulation: clients and faults drawn from one seed, and the checkers that judge the run.
 *
 * <p>May use all packages of core and of the testkit. Everything runs on the calling thread.
 */
@NullMarked
package io.dynamo.tests.sim;

import org.jspecify.annotations.NullMarked;

/**
 * Checks a history of client operations against the invariants of the store. The same checker serves simulated clusters
 * and real processes.
 *
 * <p>Uses only java.base. Thread: one.
 */
@NullMarked
package io.dynamo.tests.check;

import org.jspecify.annotations.NullMarked;

/**
 * Checks a history of client operations against the invariants of the store. The same checker serves simulated clusters
 * and real processes.
 *
 * <p>Uses only java.base. Not thread-safe.
 */
@NullMarked
package io.dynamo.tests.check;

import org.jspecify.annotations.NullMarked;

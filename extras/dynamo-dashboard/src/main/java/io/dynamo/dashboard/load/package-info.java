/**
 * Stresses a cluster with background writes and faults, and checks that no acknowledged write is lost.
 *
 * <p>Uses the api, {@code model}, {@code backend} and {@code http}. Thread: timers of its own.
 */
@NullMarked
package io.dynamo.dashboard.load;

import org.jspecify.annotations.NullMarked;

/**
 * Adds to the read-only page everything that changes the cluster: writes, faults, background load, and nodes that join or leave.
 *
 * <p>Uses the api and the dashboard library. Runs on the HTTP server's threads and on its own timers.
 */
@NullMarked
package io.dynamo.examples.dashboard.control;

import org.jspecify.annotations.NullMarked;

/**
 * Simulates whole clusters: real nodes on virtual time, a faulty network, and disks that lose unsynced data. All random
 * decisions come from one seed, so every run can be replayed.
 *
 * <p>May use all packages of core. Thread: one, the caller's.
 */
@NullMarked
package io.dynamo.testkit.sim;

import org.jspecify.annotations.NullMarked;

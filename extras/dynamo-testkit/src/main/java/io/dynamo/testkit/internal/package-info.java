/**
 * Simulates whole clusters: real nodes on virtual time, a faulty network, and disks that lose unsynced data. All random
 * decisions come from one seed, so every run can be replayed.
 *
 * <p>Not for applications: its types are public only for the tests of this project, and may change in any release.
 *
 * <p>May use all packages of core. Everything runs on the calling thread.
 */
@NullMarked
package io.dynamo.testkit.internal;

import org.jspecify.annotations.NullMarked;

/**
 * The dashboard's access to a cluster, {@link io.dynamo.dashboard.backend.ClusterBackend}, and its implementation for a
 * real cluster. The example application has other implementations, which can also inject faults.
 *
 * <p>Uses the api and {@code http}. Thread-safe.
 */
@NullMarked
package io.dynamo.dashboard.backend;

import org.jspecify.annotations.NullMarked;

/**
 * The cluster as the dashboard accesses it, and the backend for a real cluster. Other backends, which can
 * also make nodes fail, implement {@link io.dynamo.dashboard.backend.ClusterBackend}.
 *
 * <p>Uses the api and {@code http}. Thread-safe.
 */
@NullMarked
package io.dynamo.dashboard.backend;

import org.jspecify.annotations.NullMarked;

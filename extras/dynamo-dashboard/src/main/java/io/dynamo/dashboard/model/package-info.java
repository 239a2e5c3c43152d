/**
 * The state that the page shows, built from the events and views of the nodes: versions, traces, hints, gossip and the
 * log.
 *
 * <p>Uses the api, {@code backend} and {@code http}. Events arrive, and requests read the state, on any thread.
 */
@NullMarked
package io.dynamo.dashboard.model;

import org.jspecify.annotations.NullMarked;

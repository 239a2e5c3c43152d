package io.dynamo.metrics;

import io.dynamo.api.Dynamo;
import io.dynamo.internal.store.Stores;
import io.micrometer.observation.ObservationRegistry;
import java.util.Objects;

/**
 * Reports each call of a {@code Store}, {@code Records} or {@code Counters} as a Micrometer observation named
 * {@code dynamo.calls}, from which the registry's handlers make a span and a timer. Needs {@code micrometer-observation}.
 *
 * <pre>{@code
 * DynamoObservations.enable(dynamo, observationRegistry);
 * }</pre>
 *
 * <p>An observation has OpenTelemetry's attributes {@code db.system.name}, {@code db.operation.name},
 * {@code db.collection.name} and {@code error.type}. It contains no keys, values or exception messages. See
 * {@code docs/monitoring.md}.
 */
@SuppressWarnings("exports") // Micrometer is optional: an application that uses this class requires it as well.
public final class DynamoObservations {
    private DynamoObservations() {}

    /**
     * Observes all further calls through a node or client, also those of stores that are already open. A second call
     * replaces the registry.
     *
     * @throws IllegalArgumentException if {@code dynamo} is not a node or client, and does not delegate to one
     */
    public static void enable(Dynamo dynamo, ObservationRegistry registry) {
        Objects.requireNonNull(dynamo, "dynamo");
        Objects.requireNonNull(registry, "registry");
        Stores.of(dynamo).observe(new MicrometerObserver(registry));
    }
}

package io.dynamo.dashboard.model;

import io.dynamo.dashboard.model.RequestTrace.Replica;
import io.dynamo.dashboard.model.StalenessModel.Forecast;
import io.dynamo.dashboard.model.StalenessModel.Legs;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * Samples the latency of messages to replicas and back, to forecast the cost of N, R and W. For unwatched keys only the
 * round trip is known, and half of it counts for each direction.
 *
 * <p>Thread: any.
 */
public final class RoundTrips {

    /** Fewer samples give no useful forecast. */
    private static final int TRIPS_MIN = 20;

    private static final int PLAYS = 5_000;

    private final Durations writes = new Durations();
    private final Durations acks = new Durations();
    private final Durations reads = new Durations();
    private final Durations answers = new Durations();

    synchronized void add(RequestTrace trace) {
        boolean isRead = trace.operation().equals("get");
        for (Replica replica : trace.replicas()) {
            if (replica.ok() && !replica.node().equals(trace.coordinator())) {
                (isRead ? reads : writes).add(replica.doneMicros());
                (isRead ? answers : acks).add(replica.backMicros());
            }
        }
    }

    /** Returns a forecast for each R and W with N - 1, N and N + 1 replicas; empty if there are too few samples. */
    public List<Forecast> forecast(int n) {
        Legs legs = legs();
        if (Math.min(legs.read().size(), legs.write().size()) < TRIPS_MIN) {
            return List.of();
        }
        StalenessModel model = new StalenessModel(legs, new Random(0));
        return IntStream.rangeClosed(Math.max(1, n - 1), n + 1)
                .boxed()
                .flatMap(near -> model.forecast(near, PLAYS).stream())
                .toList();
    }

    private synchronized Legs legs() {
        return new Legs(writes.sample(), acks.sample(), reads.sample(), answers.sample());
    }
}

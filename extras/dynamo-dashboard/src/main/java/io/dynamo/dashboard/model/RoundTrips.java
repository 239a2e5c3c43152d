package io.dynamo.dashboard.model;

import io.dynamo.dashboard.model.RequestTrace.Replica;
import io.dynamo.dashboard.model.StalenessModel.Forecast;
import io.dynamo.dashboard.model.StalenessModel.Legs;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * Remembers how long messages to other replicas and their answers took, so that the page can say what N, R and W cost. Of keys
 * that nobody watches only the whole round trip is known; their traces put the replica in the middle of it.
 *
 * <p>Thread: any.
 */
public final class RoundTrips {

    /** Fewer say nothing. */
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

    /** Returns what to expect of each R and W with this N, one less and one more; empty if too little was measured. */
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

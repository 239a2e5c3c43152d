package io.dynamo.metrics;

import io.dynamo.core.metrics.RequestObserver;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

/** Records requests in meters with the tag {@code store}, which appear with the first request to a store. Thread-safe. */
final class StoreMeters implements RequestObserver {

    /** Clients choose the names of stores, and each name costs about 40 time series. Further stores share one tag. */
    private static final int STORES_MAX = 50;

    private static final String OTHER = "(other)";

    private static final Duration[] BUCKETS = LongStream.of(
                    100, 250, 500, 1_000, 2_500, 5_000, 10_000, 25_000, 50_000, 100_000, 250_000, 500_000, 1_000_000,
                    5_000_000)
            .mapToObj(micros -> Duration.ofNanos(micros * 1_000))
            .toArray(Duration[]::new);

    private record Meters(Timer reads, Timer writes, Counter failures) {}

    private final Map<String, Meters> byStore = new ConcurrentSkipListMap<>();
    private final MeterRegistry registry;
    private final Tags tags;

    StoreMeters(MeterRegistry registry, Tags tags) {
        this.registry = registry;
        this.tags = tags;
    }

    @Override
    public void read(String store, long nanos) {
        of(store).reads().record(nanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public void written(String store, long nanos) {
        of(store).writes().record(nanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public void failed(String store) {
        of(store).failures().increment();
    }

    @Override
    public void storeDropped(String store) {
        Meters known = byStore.get(store);
        if (known != null) {
            // In this order, or a concurrent request could keep meters that are about to be removed.
            List.of(known.reads(), known.writes(), known.failures()).forEach(registry::remove);
            byStore.remove(store);
        }
    }

    private Meters of(String store) {
        Meters known = byStore.get(store);
        if (known != null) {
            return known;
        }
        int named = byStore.size() - (byStore.containsKey(OTHER) ? 1 : 0);
        return byStore.computeIfAbsent(named < STORES_MAX ? store : OTHER, this::register);
    }

    private Meters register(String store) {
        Tags own = tags.and("store", store);
        return new Meters(
                timer("dynamo.reads", "reads answered", own),
                timer("dynamo.writes", "writes acknowledged", own),
                Counter.builder("dynamo.requests.failed")
                        .description("requests that failed")
                        .tags(own)
                        .register(registry));
    }

    private Timer timer(String name, String description, Tags own) {
        return Timer.builder(name)
                .description(description)
                .tags(own)
                .serviceLevelObjectives(BUCKETS)
                .register(registry);
    }
}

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

/** Records requests in meters tagged with {@code store}, which are created at a store's first request. Thread-safe. */
final class StoreMeters implements RequestObserver {

    /** Limits the time series, about 40 per store, since clients can create stores. Further stores share one tag. */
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
    public void onRead(String store, long nanos) {
        metersOf(store).reads().record(nanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public void onWrite(String store, long nanos) {
        metersOf(store).writes().record(nanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public void onFailure(String store) {
        metersOf(store).failures().increment();
    }

    @Override
    public void onStoreDropped(String store) {
        Meters known = byStore.get(store);
        if (known != null) {
            // Unregister first. Otherwise a concurrent request could cache meters that are about to be removed.
            List.of(known.reads(), known.writes(), known.failures()).forEach(registry::remove);
            byStore.remove(store);
        }
    }

    private Meters metersOf(String store) {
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

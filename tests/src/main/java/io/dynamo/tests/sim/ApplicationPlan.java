package io.dynamo.tests.sim;

import io.dynamo.testkit.internal.SeededRandom;
import io.dynamo.tests.sim.Step.Call;
import io.dynamo.tests.sim.Step.Method;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Draws the calls of the {@link Application}. Each key gets only a few, often at the same moment, and then rests. So keys
 * have time to expire and to be purged, and a later delete rarely hides a loss.
 */
final class ApplicationPlan {

    private static final int CALLS_PER_KEY_MAX = 10;
    private static final int CROWDS = 4;

    /** The first four calls of a crowd go alone. */
    private static final int CROWD_KEYS = 12;

    private static final long GAP_NANOS_MIN = 50_000_000L;

    private final Set<Feature> features;
    private final SeededRandom random;
    private final long endNanos;
    private final List<Step> steps;

    private ApplicationPlan(long seed, Set<Feature> features, long endNanos, List<Step> steps) {
        this.features = features;
        this.random = new SeededRandom(seed, "application");
        this.endNanos = endNanos;
        this.steps = steps;
    }

    static void addCalls(long seed, Set<Feature> features, long endNanos, List<Step> steps) {
        ApplicationPlan plan = new ApplicationPlan(seed, features, endNanos, steps);
        if (features.contains(Feature.RECORDS)) {
            plan.addStore(
                    Application.RECORDS,
                    10,
                    Method.UPDATE,
                    Method.UPDATE,
                    Method.UPDATE,
                    Method.UPDATE_IF_PRESENT,
                    Method.PUT,
                    Method.PUT,
                    Method.PUT_ALL,
                    Method.GET_ALL);
        }
        if (features.contains(Feature.COUNTERS)) {
            plan.addStore(Application.COUNTERS, 5, Method.UPDATE, Method.UPDATE, Method.UPDATE);
        }
        if (features.contains(Feature.PUT) || features.contains(Feature.BULK)) {
            plan.addStore(Application.VALUES, 5, Method.PUT, Method.PUT_ALL, Method.GET_ALL);
        }
    }

    /** The first of the methods that is enabled creates each key. */
    private void addStore(String store, int usualKeys, Method... specific) {
        int keys = features.contains(Feature.CROWDS) ? CROWD_KEYS : usualKeys;
        List<Method> methods = Stream.concat(Stream.of(specific), Stream.of(Method.GET, Method.DELETE))
                .filter(method -> method.feature().map(features::contains).orElse(true))
                .toList();
        for (int key = 0; key < keys; key++) {
            long atNanos = random.between(0, random.happens(0.5) ? endNanos / 20 : endNanos / 2);
            int calls = 1 + random.below(CALLS_PER_KEY_MAX);
            for (int i = 0; i < calls && atNanos < endNanos; i++) {
                Method method = methods.get(i == 0 ? 0 : random.below(methods.size()));
                boolean isBulk = method == Method.PUT_ALL || method == Method.GET_ALL;
                List<String> names = IntStream.range(key, key + (isBulk ? 3 : 1))
                        .mapToObj(each -> "key-" + each % keys)
                        .toList();
                steps.add(new Call(steps.size(), method, store, names, lifetimeMillis(method, i == 0), atNanos));
                atNanos +=
                        random.happens(i == 0 ? 0.1 : 0.4) ? 0 : Plan.logarithmic(random, GAP_NANOS_MIN, endNanos / 2);
            }
        }
        if (features.contains(Feature.CROWDS)) {
            addCrowds(store, methods);
        }
        if (features.contains(Feature.BULK) && !store.equals(Application.COUNTERS)) {
            List<String> all =
                    IntStream.range(0, keys).mapToObj(key -> "key-" + key).toList();
            steps.add(new Call(steps.size(), Method.SCAN, store, all, 0, random.between(0, endNanos)));
        }
    }

    /** Each crowd makes one call for each key, mostly the same one. Half of them meet another crowd. */
    private void addCrowds(String store, List<Method> methods) {
        List<Method> single = methods.stream()
                .filter(method -> method != Method.PUT_ALL && method != Method.GET_ALL)
                .toList();
        long atNanos = 0;
        for (int crowd = 1; crowd <= CROWDS; crowd++) {
            atNanos = crowd > 1 && random.happens(0.5) ? atNanos : random.between(0, endNanos - 1);
            Method usual = single.get(random.below(single.size()));
            for (int key = 0; key < CROWD_KEYS; key++) {
                Method method = random.happens(0.85) ? usual : single.get(random.below(single.size()));
                long lifetimeMillis = lifetimeMillis(method, /* isFirst= */ false);
                steps.add(new Call(steps.size(), method, store, List.of("key-" + key), lifetimeMillis, atNanos, crowd));
            }
        }
    }

    /** A long lifetime outlasts the run, but not the jump of a clock. */
    private long lifetimeMillis(Method method, boolean isFirst) {
        if (!features.contains(Feature.EXPIRY) || !method.storesValue() || !random.happens(isFirst ? 0.8 : 0.4)) {
            return 0;
        }
        return random.happens(isFirst ? 0.7 : 0.3)
                ? random.between(500, 10_000)
                : Duration.ofMinutes(30).toMillis();
    }
}

package io.dynamo.dashboard.page;

import io.dynamo.api.admin.ClusterAdmin;
import io.dynamo.dashboard.backend.InspectedCluster;
import io.dynamo.dashboard.http.HttpCall;
import io.dynamo.dashboard.http.Problem;
import io.dynamo.internal.runtime.Threads;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Keeps a {@link StorePage} for each store that is being viewed. An open page polls the nodes for events, so it is
 * opened at its first request and closed after a minute without requests. Thread-safe.
 */
public final class OpenPages implements AutoCloseable {

    private static final int OPEN_MAX = 8;
    private static final long IDLE_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);
    private static final long CHECK_SECONDS = 10;

    private static final class Open {
        final InspectedCluster cluster;
        final StorePage page;
        int activeRequests;
        long lastUsedNanos;

        Open(InspectedCluster cluster, String store) {
            this.cluster = cluster;
            this.page = new StorePage(cluster, store, cluster::text);
        }

        void close() {
            page.close();
            cluster.close();
        }
    }

    private final Supplier<ClusterAdmin> admin;
    private final Map<String, Function<byte[], String>> values;
    private final Map<String, Open> open = new HashMap<>();
    private final Object openingLock = new Object();
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(Threads.daemons("dashboard-pages"));

    /** Starts with no open page. {@code values} has a converter for each store whose values may be shown. */
    public OpenPages(Supplier<ClusterAdmin> admin, Map<String, Function<byte[], String>> values) {
        this.admin = admin;
        this.values = values;
        var unused = timer.scheduleWithFixedDelay(
                () -> closeIdle(IDLE_NANOS_MAX), CHECK_SECONDS, CHECK_SECONDS, TimeUnit.SECONDS);
    }

    public void serve(HttpCall call, String store, String path) {
        Open entry = acquire(store);
        try {
            entry.page.serve(call, path);
        } finally {
            release(entry);
        }
    }

    private Open acquire(String store) {
        return acquireIfOpen(store).orElseGet(() -> {
            // Opening blocks until the members respond. A separate lock lets open pages be served meanwhile.
            synchronized (openingLock) {
                return acquireIfOpen(store).orElseGet(() -> create(store));
            }
        });
    }

    private synchronized Optional<Open> acquireIfOpen(String store) {
        Optional<Open> known = Optional.ofNullable(open.get(store));
        known.ifPresent(entry -> entry.activeRequests++);
        return known;
    }

    private Open create(String store) {
        if (admin.get().stores().stream().noneMatch(known -> known.name().equals(store))) {
            throw Problem.notFound("there is no store " + store);
        }
        return add(store, new Open(new InspectedCluster(admin, store, Optional.ofNullable(values.get(store))), store));
    }

    private synchronized Open add(String store, Open entry) {
        if (open.size() == OPEN_MAX) {
            closeIdle(/* minIdleNanos= */ 0);
        }
        if (open.size() == OPEN_MAX || timer.isShutdown()) {
            entry.close();
            throw Problem.of(503, "Not now", "the pages of " + OPEN_MAX + " stores are open: close one")
                    .exception();
        }
        open.put(store, entry);
        entry.activeRequests++;
        return entry;
    }

    private synchronized void release(Open entry) {
        entry.activeRequests--;
        entry.lastUsedNanos = System.nanoTime();
    }

    private synchronized void closeIdle(long minIdleNanos) {
        for (Iterator<Open> all = open.values().iterator(); all.hasNext(); ) {
            Open entry = all.next();
            if (entry.activeRequests == 0 && System.nanoTime() - entry.lastUsedNanos >= minIdleNanos) {
                all.remove();
                entry.close();
            }
        }
    }

    @Override
    public synchronized void close() {
        timer.shutdownNow();
        open.values().forEach(Open::close);
        open.clear();
    }
}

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
 * Opens the page of a store at its first request, and closes it after a minute without one. So the nodes send events only while
 * somebody looks. Thread-safe.
 */
public final class OpenPages implements AutoCloseable {

    private static final int OPEN_MAX = 8;
    private static final long IDLE_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);
    private static final long CHECK_SECONDS = 10;

    private static final class Open {
        final InspectedCluster cluster;
        final StorePage page;
        int requests;
        long usedNanos;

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
    private final Object opening = new Object();
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(Threads.daemons("dashboard-pages"));

    /** {@code values} has the stores whose values may be shown. */
    public OpenPages(Supplier<ClusterAdmin> admin, Map<String, Function<byte[], String>> values) {
        this.admin = admin;
        this.values = values;
        var unused = timer.scheduleWithFixedDelay(
                () -> closeIdle(IDLE_NANOS_MAX), CHECK_SECONDS, CHECK_SECONDS, TimeUnit.SECONDS);
    }

    public void serve(HttpCall call, String store, String path) {
        Open one = acquire(store);
        try {
            one.page.serve(call, path);
        } finally {
            release(one);
        }
    }

    private Open acquire(String store) {
        return enter(store).orElseGet(() -> {
            // Opening waits for the members. The pages that are open go on meanwhile.
            synchronized (opening) {
                return enter(store).orElseGet(() -> create(store));
            }
        });
    }

    private synchronized Optional<Open> enter(String store) {
        Optional<Open> known = Optional.ofNullable(open.get(store));
        known.ifPresent(one -> one.requests++);
        return known;
    }

    private Open create(String store) {
        if (admin.get().stores().stream().noneMatch(known -> known.name().equals(store))) {
            throw Problem.notFound("there is no store " + store);
        }
        return add(store, new Open(new InspectedCluster(admin, store, Optional.ofNullable(values.get(store))), store));
    }

    private synchronized Open add(String store, Open one) {
        if (open.size() == OPEN_MAX) {
            closeIdle(0);
        }
        if (open.size() == OPEN_MAX || timer.isShutdown()) {
            one.close();
            throw Problem.of(503, "Not now", "the pages of " + OPEN_MAX + " stores are open: close one")
                    .exception();
        }
        open.put(store, one);
        one.requests++;
        return one;
    }

    private synchronized void release(Open one) {
        one.requests--;
        one.usedNanos = System.nanoTime();
    }

    private synchronized void closeIdle(long nanos) {
        for (Iterator<Open> all = open.values().iterator(); all.hasNext(); ) {
            Open one = all.next();
            if (one.requests == 0 && System.nanoTime() - one.usedNanos >= nanos) {
                all.remove();
                one.close();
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

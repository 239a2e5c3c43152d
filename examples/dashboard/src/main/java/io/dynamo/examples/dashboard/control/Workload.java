package io.dynamo.examples.dashboard.control;

import io.dynamo.api.Context;
import io.dynamo.dashboard.backend.NodeAccess.Found;
import io.dynamo.dashboard.http.Json;
import io.dynamo.dashboard.model.ClusterOverview.Config;
import io.dynamo.dashboard.model.ClusterWatch;
import io.dynamo.dashboard.model.Journal;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Writes and reads in the background, and checks that no acknowledged write is lost. Each value lists the writes that
 * its writer had seen. A write counts as found if a stored version lists it.
 *
 * <p>Thread-safe.
 */
final class Workload implements AutoCloseable {

    private static final int CLIENTS = 4;
    private static final int CLIENTS_PER_KEY = 2;
    private static final int WRITES_PER_KEY = 20;
    private static final int KEYS_MAX = 1_000;
    private static final int KEYS_PER_CHECK = 10;
    private static final long CHECK_MILLIS = 100;
    private static final long PUBLISH_MILLIS = 500;

    /**
     * The progress of the workload.
     *
     * @param revision increases with each start and stop, so that the page can recognize a report from before its request
     * @param refused how many writes were not acknowledged; some may still have been stored
     * @param lost how many acknowledged writes no replica has
     * @param found how many writes the last complete check found; 0 while there is a fault
     * @param measured the measurements for each setting of N, R and W that the workload has run with
     */
    record Progress(
            long revision,
            boolean running,
            boolean chaos,
            long acknowledged,
            long refused,
            long lost,
            long found,
            List<MeasuredSetting.Result> measured) {}

    /** The keys that were written and deleted since the last report. */
    record Touched(List<String> written, List<String> deleted) {}

    private final DemoCluster backend;
    private final ClusterWatch watch;
    private final Journal journal;
    private final BooleanSupplier isChaotic;
    private final Consumer<Touched> report;
    private final Set<String> written = ConcurrentHashMap.newKeySet();
    private final Set<String> deleted = ConcurrentHashMap.newKeySet();
    private final Clock clock = Clock.systemUTC();
    private final AcknowledgedWrites writes = new AcknowledgedWrites();
    private final AtomicLong last = new AtomicLong();
    private final AtomicLong acknowledged = new AtomicLong();
    private final AtomicLong refused = new AtomicLong();
    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(CLIENTS + 2, task -> {
        Thread thread = new Thread(task, "dashboard-workload");
        thread.setDaemon(true);
        return thread;
    });
    private final String prefix = "load-" + Long.toString(clock.millis(), Character.MAX_RADIX) + "-";
    private List<Future<?>> clients = List.of();
    private long revision;
    private boolean isWatched;
    private final Map<Config, MeasuredSetting> measured = new ConcurrentHashMap<>();
    private volatile long found;
    private Iterator<String> round = Collections.emptyIterator();
    private long foundInRound;
    private long forgotten;
    private Optional<Progress> published = Optional.empty();

    Workload(
            DemoCluster backend,
            ClusterWatch watch,
            Journal journal,
            BooleanSupplier isChaotic,
            Consumer<Touched> report) {
        this.report = report;
        this.backend = backend;
        this.watch = watch;
        this.journal = journal;
        this.isChaotic = isChaotic;
    }

    /** Returns whether the workload writes a key. Another writer would replace its writes, which would then seem lost. */
    boolean owns(String key) {
        return key.startsWith(prefix);
    }

    private void every(long millis, Runnable task) {
        var unused = threads.scheduleWithFixedDelay(task, millis, millis, TimeUnit.MILLISECONDS);
    }

    /** Starts writing at no more than this rate. */
    synchronized void start(int writesPerSecond) {
        if (!isWatched) {
            isWatched = true;
            every(CHECK_MILLIS, this::check);
            every(PUBLISH_MILLIS, this::publish);
            every(PUBLISH_MILLIS, this::reportKeys);
        }
        stop();
        long micros = TimeUnit.SECONDS.toMicros(CLIENTS) / writesPerSecond;
        clients = IntStream.range(0, CLIENTS)
                .<Future<?>>mapToObj(i -> threads.scheduleWithFixedDelay(
                        new Client(i / CLIENTS_PER_KEY), micros * i / CLIENTS, micros, TimeUnit.MICROSECONDS))
                .toList();
    }

    synchronized void stop() {
        clients.forEach(client -> client.cancel(false));
        clients = List.of();
        revision++;
    }

    synchronized Progress progress() {
        return new Progress(
                revision,
                !clients.isEmpty(),
                isChaotic.getAsBoolean(),
                acknowledged.get(),
                refused.get(),
                writes.lost(clock.millis()),
                found,
                measured.values().stream().map(MeasuredSetting::result).toList());
    }

    private synchronized void publish() {
        Optional<Progress> progress = Optional.of(progress());
        if (!progress.equals(published)) {
            published = progress;
            journal.append("workload", progress.get());
        }
    }

    private void reportKeys() {
        Touched touched = new Touched(List.copyOf(written), List.copyOf(deleted));
        if (touched.written().isEmpty() && touched.deleted().isEmpty()) {
            return;
        }
        try {
            report.accept(touched);
            touched.written().forEach(written::remove);
            touched.deleted().forEach(deleted::remove);
        } catch (RuntimeException e) {
            // No node can place the keys now: they stay for the next report.
        }
    }

    private Iterator<DemoNode> nodesInRandomOrder() {
        List<DemoNode> serving = new ArrayList<>(backend.serving());
        Collections.shuffle(serving);
        return serving.iterator();
    }

    private MeasuredSetting measured() {
        return measured.computeIfAbsent(watch.config(), MeasuredSetting::new);
    }

    private static Set<Long> writesIn(Found found) {
        Set<Long> writes = new TreeSet<>();
        found.siblings().stream()
                .map(sibling -> Json.read(sibling.getBytes(StandardCharsets.UTF_8)))
                .filter(Objects::nonNull)
                .forEach(sibling -> sibling.forEach(write -> writes.add(write.asLong(0))));
        return writes;
    }

    /** Writes a key with its last context, and reads it back at once. Other clients write the same key concurrently. */
    private final class Client implements Runnable {
        private final int group;
        private String key = "";
        private Found seen = new Found(List.of(), Context.none());

        Client(int group) {
            this.group = group;
        }

        /** An exception must not cancel the timer. */
        @Override
        public void run() {
            long write = last.incrementAndGet();
            String next = prefix + group + "-" + write / (WRITES_PER_KEY * (long) CLIENTS / CLIENTS_PER_KEY);
            if (!key.equals(next)) {
                key = next;
                seen = new Found(List.of(), Context.none());
            }
            try {
                write(write);
            } catch (RuntimeException e) {
                refused.incrementAndGet();
                return;
            }
            try {
                read(write);
            } catch (RuntimeException e) {
                // The next write uses the context of the last successful read.
            }
        }

        private void write(long write) {
            MeasuredSetting setting = measured();
            Set<Long> list = writesIn(seen);
            list.add(write);
            long began = System.nanoTime();
            Iterator<DemoNode> nodes = nodesInRandomOrder();
            try {
                nodes.next().put(key, Json.write(list), seen.context());
            } catch (RuntimeException e) {
                // The node may just have been killed. Any client would try another one.
                nodes.next().put(key, Json.write(list), seen.context());
            }
            setting.wrote(System.nanoTime() - began);
            writes.add(key, write);
            written.add(key);
            acknowledged.incrementAndGet();
        }

        private void read(long write) {
            MeasuredSetting setting = measured();
            long began = System.nanoTime();
            seen = nodesInRandomOrder().next().get(key);
            setting.read(System.nanoTime() - began, !writesIn(seen).contains(write));
        }
    }

    /** Reads the next keys from all their replicas, unless there is a fault. */
    private void check() {
        try {
            for (int i = 0; i < KEYS_PER_CHECK; i++) {
                if (!isWhole()) {
                    writes.excuse(clock.millis());
                    found = 0;
                    startRound();
                    return;
                }
                if (!round.hasNext()) {
                    found = forgotten + foundInRound;
                    startRound();
                    return;
                }
                check(round.next());
            }
        } catch (RuntimeException e) {
            // A fault has just occurred.
            startRound();
        }
    }

    private boolean isWhole() {
        return backend.faults().links().isEmpty()
                && backend.ids().stream().allMatch(id -> backend.node(id).isPresent());
    }

    private void startRound() {
        round = writes.keys().iterator();
        foundInRound = 0;
    }

    private void check(String key) {
        Set<Long> due = writes.of(key);
        DemoNode node = nodesInRandomOrder().next();
        Found all = node.getFromAll(key);
        int count = writes.checked(due, writesIn(all), clock.millis());
        foundInRound += count;
        if (count == due.size() && writes.keys().size() > KEYS_MAX) {
            node.delete(key, all.context());
            writes.forget(key);
            deleted.add(key);
            forgotten += count;
            foundInRound -= count;
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}

package io.dynamo.examples.dashboard.control;

import io.dynamo.examples.dashboard.control.ClusterFaults.Fault;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Injects a random fault every few seconds, and repairs it later. At most two nodes are affected at a time.
 *
 * <p>Thread-safe.
 */
final class Chaos implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Chaos.class);
    private static final long PERIOD_SECONDS = 3;
    private static final int FAULTS_MAX = 2;

    /** A faulty node, and its repair. */
    private record Broken(String node, Runnable repair) {}

    private final DemoCluster backend;
    private final FaultInjector faults;
    private final Random random = new Random();
    private final Deque<Broken> broken = new ArrayDeque<>();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread thread = new Thread(task, "dashboard-chaos");
        thread.setDaemon(true);
        return thread;
    });
    private volatile Future<?> running = CompletableFuture.completedFuture(null);

    Chaos(DemoCluster backend, FaultInjector faults) {
        this.backend = backend;
        this.faults = faults;
    }

    boolean isRunning() {
        return !running.isDone();
    }

    synchronized void start() {
        stop();
        running = timer.scheduleWithFixedDelay(this::next, 0, PERIOD_SECONDS, TimeUnit.SECONDS);
    }

    /** Stops injecting faults. Existing faults remain. */
    synchronized void stop() {
        running.cancel(false);
        broken.clear();
    }

    /** Takes one step. An exception must not cancel the timer; a failed repair is retried first. */
    void next() {
        try {
            Optional<Broken> next = breakOrChoose();
            // Outside the lock, because a node may take long to start.
            next.ifPresent(one -> one.repair().run());
            next.ifPresent(this::repaired);
        } catch (RuntimeException e) {
            LOG.warn("cannot inject or repair a fault", e);
        }
    }

    /** Injects a fault, or returns the fault to repair. */
    private synchronized Optional<Broken> breakOrChoose() {
        if (running.isCancelled()) {
            return Optional.empty();
        }
        if (broken.size() == FAULTS_MAX || (!broken.isEmpty() && random.nextBoolean())) {
            return Optional.of(broken.element());
        }
        breakOne();
        return Optional.empty();
    }

    private synchronized void repaired(Broken one) {
        broken.remove(one);
    }

    private void breakOne() {
        List<String> well = backend.ids().stream()
                .filter(id -> broken.stream().noneMatch(one -> one.node().equals(id)))
                .toList();
        String node = well.get(random.nextInt(well.size()));
        List<String> others =
                backend.ids().stream().filter(id -> !id.equals(node)).toList();
        switch (random.nextInt(6)) {
            case 0 -> faults.pause(node);
            case 1 -> faults.links(List.of(node), others, new Fault(true, Duration.ZERO, 0), random.nextBoolean());
            case 2 ->
                faults.links(
                        List.of(node), others, new Fault(false, Duration.ofMillis(1 + random.nextInt(300)), 0), false);
            case 3 ->
                faults.links(List.of(node), others, new Fault(false, Duration.ZERO, random.nextInt(50) / 100.0), false);
            case 4 -> faults.slowDisk(node, Duration.ofMillis(1 + random.nextInt(300)));
            default -> faults.kill(node);
        }
        broken.add(new Broken(node, () -> {
            faults.links(List.of(node), others, Fault.NONE, false);
            faults.slowDisk(node, Duration.ZERO);
            faults.revive(node);
        }));
    }

    @Override
    public void close() {
        stop();
        timer.shutdownNow();
    }
}

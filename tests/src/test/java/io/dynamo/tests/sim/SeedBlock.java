package io.dynamo.tests.sim;

import io.dynamo.spi.internal.Hashes;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Runs a range of seeds in parallel, one on each processor, and reports them in order. */
final class SeedBlock {

    private static final int AHEAD = 8;

    private final String profile;
    private final long first;
    private final long last;
    private final Listener listener;
    private final MessageDigest digest = Hashes.sha256();
    private final List<Long> broken = new ArrayList<>();
    private long events;

    /** Receives the report of each finished seed. */
    interface Listener {
        void done(Simulation.Report report);
    }

    /**
     * What came of a range.
     *
     * @param broken the seeds that broke a promise
     * @param events how much happened
     * @param hash over the traces of all seeds
     */
    record Summary(List<Long> broken, long events, String hash) {}

    private SeedBlock(String profile, long first, long last, Listener listener) {
        this.profile = profile;
        this.first = first;
        this.last = last;
        this.listener = listener;
    }

    static Summary run(String profile, long first, long last, Listener listener) {
        int threads = Runtime.getRuntime().availableProcessors();
        ExecutorService pool = Executors.newFixedThreadPool(threads);
        try {
            return new SeedBlock(profile, first, last, listener).run(new ExecutorCompletionService<>(pool));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        } catch (ExecutionException e) {
            throw new IllegalStateException("a simulation failed by itself", e.getCause());
        } finally {
            pool.shutdownNow();
        }
    }

    private Summary run(CompletionService<Simulation.Report> runs) throws InterruptedException, ExecutionException {
        TreeMap<Long, Simulation.Report> early = new TreeMap<>();
        long asked = first;
        long next = first;
        while (next <= last) {
            for (; asked <= last && asked < next + AHEAD; asked++) {
                long seed = asked;
                runs.submit(() -> AllProfiles.run(seed, profile));
            }
            Simulation.Report done = runs.take().get();
            early.put(done.seed(), done);
            for (; early.containsKey(next); next++) {
                take(early.remove(next));
            }
        }
        return new Summary(broken, events, HexFormat.of().formatHex(digest.digest()));
    }

    private void take(Simulation.Report report) {
        digest.update(report.hash().getBytes(StandardCharsets.US_ASCII));
        events += report.events();
        if (!report.violations().isEmpty()) {
            broken.add(report.seed());
        }
        listener.done(report);
    }
}

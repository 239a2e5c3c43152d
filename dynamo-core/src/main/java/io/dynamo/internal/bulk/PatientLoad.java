package io.dynamo.internal.bulk;

import io.dynamo.api.DynamoException;
import io.dynamo.api.Option;
import io.dynamo.api.RequestOptions.Verb;
import io.dynamo.api.UnavailableException;
import io.dynamo.internal.operation.Environment;
import io.dynamo.internal.operation.StoreHandle;
import java.time.Duration;
import java.util.Collection;
import java.util.Iterator;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Runs the tasks of a restore on a {@link Bulk}, on the caller's thread. Unlike a {@code putAll}, it may write to
 * several stores, keeps a fixed amount in flight, and waits for a cluster that is unavailable.
 *
 * @param stores the stores that the tasks write to
 * @param patience how long transient failures are retried while no task succeeds
 * @param keysMax the most tasks in flight
 * @param bytesMax no task starts while those in flight have values of this size
 */
public record PatientLoad(
        Environment environment, Collection<StoreHandle<?>> stores, Duration patience, int keysMax, long bytesMax) {
    // A task may make any number of requests, each with a timeout of its own.
    private static final long UNLIMITED_NANOS = Long.MAX_VALUE;

    /**
     * Runs the tasks. However it ends, none of them is still in flight.
     *
     * @param onProgress runs on this thread after tasks have ended; an exception ends the load
     * @return the failure that has kept some tasks from succeeding, if any
     */
    public Optional<DynamoException> run(Iterator<Bulk.Task> tasks, Runnable onProgress) throws InterruptedException {
        long timeoutNanos = stores.stream()
                .mapToLong(store -> Bulk.Limits.of(store, Verb.PUT_ALL).timeoutNanos())
                .min()
                .orElse(0);
        var patienceNanos = OptionalLong.of(TimeUnit.NANOSECONDS.convert(patience));
        var limits = new Bulk.Limits(timeoutNanos, patienceNanos, keysMax, bytesMax);
        Runnable flush = () -> stores.forEach(store -> store.batching().flush());
        Bulk bulk;
        try {
            bulk = new Bulk(environment, "of a backup", Verb.PUT_ALL, limits, new Option[0], tasks, flush);
        } catch (UnavailableException closed) {
            return Optional.of(closed); // only the caller knows whether its earlier loads have written
        }
        try {
            while (true) {
                Optional<CompletableFuture<Void>> next = bulk.advance(bulk.runtime::isInterrupted);
                onProgress.run();
                if (next.isEmpty()) {
                    Bulk.Report report = bulk.finish();
                    return report.failures().values().stream()
                            .findFirst()
                            .or(() -> Optional.ofNullable(report.stopped()));
                }
                bulk.runtime.await(next.get(), UNLIMITED_NANOS);
            }
        } catch (TimeoutException e) {
            throw new IllegalStateException(e);
        } finally {
            bulk.runtime.awaitUninterruptibly(bulk.drain(), UNLIMITED_NANOS);
            bulk.call.complete(null);
        }
    }
}

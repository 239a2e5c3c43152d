package io.dynamo.core.runtime;

import io.dynamo.spi.Durability;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.StorageException;
import io.dynamo.spi.WriteBatch;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reports every get and scan of a storage engine to {@link ReadLatency}. Thread-safe. */
record TimedStorageEngine(StorageEngine engine, ReadLatency latency) implements StorageEngine {

    @Override
    public byte @Nullable [] get(KeySpace space, byte[] key) {
        long startNanos = latency.start();
        try {
            return engine.get(space, key);
        } finally {
            latency.end(startNanos);
        }
    }

    @Override
    public Scan scan(KeySpace space, byte[] from, byte @Nullable [] to) {
        long startNanos = latency.start();
        try {
            return new TimedScan(engine.scan(space, from, to), startNanos);
        } catch (RuntimeException | Error e) {
            latency.end(startNanos);
            throw e;
        }
    }

    @Override
    public void write(WriteBatch batch, Durability durability, Consumer<@Nullable StorageException> completion) {
        engine.write(batch, durability, completion);
    }

    @Override
    public double writeQueueFill() {
        return engine.writeQueueFill();
    }

    @Override
    public boolean isInMemory() {
        return engine.isInMemory();
    }

    @Override
    public boolean isFull() {
        return engine.isFull();
    }

    @Override
    public String fullReason() {
        return engine.fullReason();
    }

    @Override
    public long remainingTombstoneCapacity() {
        return engine.remainingTombstoneCapacity();
    }

    @Override
    public long freeBytes() {
        return engine.freeBytes();
    }

    @Override
    public long durableSequence() {
        return engine.durableSequence();
    }

    @Override
    public Optional<String> detectedRollback() {
        return engine.detectedRollback();
    }

    @Override
    public void acknowledgeRollback() {
        engine.acknowledgeRollback();
    }

    @Override
    public void onDamage(Consumer<StorageException> listener) {
        engine.onDamage(listener);
    }

    @Override
    public void rebuild(Consumer<Sink> content, Consumer<@Nullable StorageException> completion) {
        engine.rebuild(content, completion);
    }

    @Override
    public Map<String, Long> statistics() {
        return engine.statistics();
    }

    @Override
    public void close() {
        engine.close();
    }

    /**
     * Reads the clock only once per entry, to keep cached scans cheap. A step therefore includes the caller's work on
     * the previous entry, and a scan that is left open counts as a read that hangs.
     */
    private final class TimedScan implements Scan {
        private final Scan scan;
        private long stepStartNanos;

        TimedScan(Scan scan, long startNanos) {
            this.scan = scan;
            this.stepStartNanos = startNanos;
        }

        @Override
        public boolean hasNext() {
            return scan.hasNext();
        }

        @Override
        public Map.Entry<byte[], byte[]> next() {
            stepStartNanos = latency.step(stepStartNanos);
            return scan.next();
        }

        @Override
        public void close() {
            latency.end(stepStartNanos);
            scan.close();
        }
    }
}

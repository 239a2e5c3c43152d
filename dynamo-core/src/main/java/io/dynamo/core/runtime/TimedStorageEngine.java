package io.dynamo.core.runtime;

import io.dynamo.spi.ForwardingStorageEngine;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.StorageEngine;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reports every get and scan of a storage engine to {@link ReadLatency}. Thread-safe. */
final class TimedStorageEngine extends ForwardingStorageEngine {

    private final StorageEngine engine;
    private final ReadLatency latency;

    TimedStorageEngine(StorageEngine engine, ReadLatency latency) {
        this.engine = engine;
        this.latency = latency;
    }

    @Override
    protected StorageEngine delegate() {
        return engine;
    }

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

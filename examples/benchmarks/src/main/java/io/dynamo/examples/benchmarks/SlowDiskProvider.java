package io.dynamo.examples.benchmarks;

import io.dynamo.spi.Durability;
import io.dynamo.spi.ForwardingStorageEngine;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.PluginConfig;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.StorageProvider;
import java.util.ServiceLoader;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Provides the engine of {@link SlowDisk}: RocksDB with a delay in each read of an existing record. Any number of reads
 * can wait at once. A missing key costs nothing, as with a Bloom filter.
 */
public final class SlowDiskProvider implements StorageProvider {
    static final LongAdder READS = new LongAdder();
    private static final long READ_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** Creates the provider, for {@link ServiceLoader}. */
    public SlowDiskProvider() {}

    @Override
    public String name() {
        return "slow";
    }

    @Override
    public Durability defaultDurability() {
        return Durability.BUFFERED;
    }

    @Override
    public Opener configure(PluginConfig config) {
        Opener rocksDb = ServiceLoader.load(StorageProvider.class).stream()
                .map(ServiceLoader.Provider::get)
                .filter(provider -> provider.name().equals("rocksdb"))
                .findFirst()
                .orElseThrow()
                .configure(config);
        return () -> new SlowEngine(rocksDb.open());
    }

    private static final class SlowEngine extends ForwardingStorageEngine {
        private final StorageEngine engine;

        SlowEngine(StorageEngine engine) {
            this.engine = engine;
        }

        @Override
        protected StorageEngine delegate() {
            return engine;
        }

        @Override
        public byte @Nullable [] get(KeySpace space, byte[] key) {
            byte[] value = engine.get(space, key);
            if (space == KeySpace.RECORDS && value != null) {
                READS.increment();
                long end = System.nanoTime() + READ_NANOS;
                for (long left = READ_NANOS; left > 0; left = end - System.nanoTime()) {
                    LockSupport.parkNanos(left);
                }
            }
            return value;
        }
    }
}

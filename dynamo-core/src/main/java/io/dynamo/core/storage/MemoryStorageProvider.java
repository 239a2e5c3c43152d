package io.dynamo.core.storage;

import io.dynamo.spi.Durability;
import io.dynamo.spi.PluginConfig;
import io.dynamo.spi.StorageProvider;

/** Opens the memory engine ({@code storage.engine = memory}). */
public final class MemoryStorageProvider implements StorageProvider {

    private static final long DEFAULT_MAX_BYTES = 256L << 20;

    public MemoryStorageProvider() {}

    @Override
    public String name() {
        return "memory";
    }

    @Override
    public Durability defaultDurability() {
        return Durability.BUFFERED;
    }

    @Override
    public Opener configure(PluginConfig config) {
        long bytesMax = config.declareBuiltIn("storage.memory")
                .optional("max-bytes", config::bytes)
                .orElse(defaultBytesMaxPerNode(1));
        return () -> new MemoryStorageEngine(bytesMax);
    }

    /**
     * Returns the default of {@code max-bytes}.
     *
     * @param nodes the number of nodes that share the heap
     */
    public static long defaultBytesMaxPerNode(int nodes) {
        return defaultBytesMax(Runtime.getRuntime().maxMemory() / nodes);
    }

    /** Returns a quarter of the heap, at most 256 MiB, as the rest of the application needs room too. */
    static long defaultBytesMax(long heapBytes) {
        return Math.min(DEFAULT_MAX_BYTES, heapBytes / 4);
    }
}

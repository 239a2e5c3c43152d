package io.dynamo.tests.contract;

import io.dynamo.core.storage.MemoryStorageProvider;
import io.dynamo.spi.Durability;
import io.dynamo.spi.ForwardingStorageEngine;
import io.dynamo.spi.PluginConfig;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.StorageException;
import io.dynamo.spi.StorageProvider;
import io.dynamo.spi.WriteBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The engine {@code held}: memory, whose writes a test can hold back on all nodes at once, as a stalled disk would. */
public final class HeldStorageProvider implements StorageProvider {
    private static final List<Runnable> HELD = new ArrayList<>();
    private static boolean isHolding;

    static synchronized void hold() {
        isHolding = true;
    }

    static void release() {
        for (Runnable write = next(); write != null; write = next()) {
            write.run();
        }
    }

    private static synchronized Runnable next() {
        isHolding = !HELD.isEmpty();
        return isHolding ? HELD.remove(0) : null;
    }

    private static synchronized boolean holds(Runnable write) {
        return isHolding && HELD.add(write);
    }

    @Override
    public String name() {
        return "held";
    }

    @Override
    public Durability defaultDurability() {
        return Durability.BUFFERED;
    }

    @Override
    public Opener configure(PluginConfig config) {
        return () -> {
            StorageEngine memory = new MemoryStorageProvider()
                    .configure(new PluginConfig("storage.memory", Map.of()))
                    .open();
            return new ForwardingStorageEngine() {
                @Override
                protected StorageEngine delegate() {
                    return memory;
                }

                @Override
                public void write(
                        WriteBatch batch, Durability durability, Consumer<@Nullable StorageException> completion) {
                    Runnable write = () -> memory.write(batch, durability, completion);
                    if (!holds(write)) {
                        write.run();
                    }
                }
            };
        };
    }
}

package io.dynamo.tests.contract;

import io.dynamo.core.storage.MemoryStorageProvider;
import io.dynamo.spi.Durability;
import io.dynamo.spi.PluginConfig;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.StorageProvider;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

/** The engine {@code held}: memory, whose writes a test can hold back on all nodes at once, as a stalled disk would. */
public final class HeldStorageProvider implements StorageProvider {
    private static final List<Callable<?>> HELD = new ArrayList<>();
    private static boolean isHolding;

    static synchronized void hold() {
        isHolding = true;
    }

    static void release() throws Exception {
        for (Callable<?> write = next(); write != null; write = next()) {
            write.call();
        }
    }

    private static synchronized Callable<?> next() {
        isHolding = !HELD.isEmpty();
        return isHolding ? HELD.remove(0) : null;
    }

    private static synchronized boolean holds(Callable<?> write) {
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
            return (StorageEngine) Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {StorageEngine.class}, (proxy, method, arguments) -> {
                        Callable<?> call = () -> method.invoke(memory, arguments);
                        try {
                            return method.getName().equals("write") && holds(call) ? null : call.call();
                        } catch (InvocationTargetException e) {
                            throw e.getCause();
                        }
                    });
        };
    }
}

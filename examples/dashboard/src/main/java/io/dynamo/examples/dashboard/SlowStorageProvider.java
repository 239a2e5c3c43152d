package io.dynamo.examples.dashboard;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoConfig.Setting;
import io.dynamo.api.Plugins;
import io.dynamo.core.storage.MemoryStorageProvider;
import io.dynamo.examples.dashboard.control.ClusterFaults;
import io.dynamo.spi.Durability;
import io.dynamo.spi.PluginConfig;
import io.dynamo.spi.StorageProvider;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Creates storage engines whose disk can be slow; selected by {@code storage.engine = slow}. {@code storage.slow.inner}
 * names the wrapped engine, whose settings go beside it.
 */
public final class SlowStorageProvider implements StorageProvider {

    private static final String NAME = "slow";
    private static final String PREFIX = "storage." + NAME + ".";

    private Durability durability = Durability.BUFFERED;

    /** For {@link java.util.ServiceLoader}. */
    public SlowStorageProvider() {}

    /** Wraps the storage engine that a configuration names. */
    static DynamoConfig around(DynamoConfig config, ClusterFaults faults) {
        String engine = config.storageEngine();
        String own = "storage." + engine + ".";
        DynamoConfig wrapped = config.with("storage.engine", NAME)
                .with(PREFIX + "inner", engine)
                .with(PREFIX + "faults", faults.name());
        for (Map.Entry<String, Setting> setting : config.settings().entrySet()) {
            if (setting.getKey().contains(own)) {
                String name = setting.getKey().replace(own, PREFIX);
                wrapped = wrapped.with(name, setting.getValue().text());
            }
        }
        return wrapped;
    }

    @Override
    public String name() {
        return NAME;
    }

    /** Returns the default of the wrapped engine, once that is configured. */
    @Override
    public Durability defaultDurability() {
        return durability;
    }

    @Override
    public Opener configure(PluginConfig config) {
        Optional<ClusterFaults> known = ClusterFaults.find(config.text("faults", null));
        if (known.isEmpty()) {
            config.refuse("faults", "the name of the faults of a cluster in this process");
        }
        ClusterFaults faults = known.orElseGet(ClusterFaults::new);
        // Each node's path ends in its id, even with the memory engine.
        String node = String.valueOf(Path.of(config.text("path", "")).getFileName());
        StorageProvider inner = inner(config.text("inner", "memory"), config);
        Opener opener = inner.configure(config);
        durability = inner.defaultDurability();
        return () -> new SlowStorageEngine(opener.open(), () -> faults.disk(node));
    }

    private static StorageProvider inner(String name, PluginConfig config) {
        StorageProvider memory = new MemoryStorageProvider();
        return Stream.concat(Stream.of(memory), Plugins.load(StorageProvider.class))
                .filter(provider -> provider.name().equals(name) && !name.equals(NAME))
                .findFirst()
                .orElseGet(() -> {
                    config.refuse("inner", "the name of another storage engine");
                    return memory;
                });
    }
}

package io.dynamo.core.config;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoConfig.Setting;
import io.dynamo.core.config.NodeSettings.StoreSettings;
import io.dynamo.internal.store.Stores;
import io.dynamo.spi.SettingDeclaration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the settings of a store from a {@linkplain DynamoConfig#withLookup source that cannot list its names}, when the
 * node first uses the store. The result holds until the node stops, like any other setting. Thread-safe.
 */
public final class StoreLookup {
    private static final Logger LOG = LoggerFactory.getLogger(StoreLookup.class);

    /** The lookup of a configuration that lists all its settings. */
    public static final StoreLookup NONE = new StoreLookup(DynamoConfig.empty());

    /** Exceeds the number of stores that a cluster can have. Clients can also ask for stores that do not exist. */
    private static final int NAMES_MAX = 20_000;

    private final DynamoConfig config;
    private final ConcurrentMap<String, Optional<StoreSettings>> results = new ConcurrentSkipListMap<>();
    private final Set<String> failed = new ConcurrentSkipListSet<>();

    private StoreLookup(DynamoConfig config) {
        this.config = config;
    }

    static StoreLookup of(DynamoConfig config) {
        return config.lookup().isPresent() ? new StoreLookup(config) : NONE;
    }

    /** Returns a store's settings. It never throws, because a replica must store what other nodes have accepted. */
    Optional<StoreSettings> find(String name) {
        if (config.lookup().isEmpty() || (failed.contains(name) && !results.containsKey(name))) {
            return Optional.empty();
        }
        try {
            return require(name);
        } catch (RuntimeException e) {
            failed.add(name);
            LOG.error("cannot read the settings of store {}: it cannot be opened on this node", name, e);
            return Optional.empty();
        }
    }

    /** Returns a store's settings, and throws if they are invalid or the source fails. A later call tries again. */
    Optional<StoreSettings> require(String name) {
        if (config.lookup().isEmpty()) {
            return Optional.empty();
        }
        Optional<StoreSettings> known = results.get(name);
        if (known != null) {
            return known;
        }
        Optional<StoreSettings> read = config.lookup()
                .filter(source -> Stores.NAME.matcher(name).matches())
                .flatMap(source -> read(name, source));
        return read.isPresent() || results.size() < NAMES_MAX ? results.computeIfAbsent(name, absent -> read) : read;
    }

    /** Returns the given stores together with those that have been found so far. */
    Map<String, StoreSettings> addFound(Map<String, StoreSettings> listed) {
        if (results.isEmpty()) {
            return listed;
        }
        Map<String, StoreSettings> all = new LinkedHashMap<>(listed);
        results.forEach((name, result) -> result.ifPresent(store -> all.put(name, store)));
        return all;
    }

    private Optional<StoreSettings> read(String store, Function<String, Optional<Setting>> source) {
        Map<String, Setting> all = new LinkedHashMap<>(config.settings());
        SettingDeclaration.builtIn().stream()
                .map(SettingDeclaration::name)
                .filter(name -> name.startsWith("stores.NAME."))
                .map(name -> name.replace("NAME", store))
                .forEach(name -> source.apply(name).ifPresent(setting -> all.put(name, setting)));
        if (all.size() == config.settings().size()) {
            return Optional.empty();
        }
        NodeSettings node = SettingsReader.read(config.withOnly(all)).require(List.of());
        return Optional.of(node.store(store));
    }
}

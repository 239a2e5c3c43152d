package io.dynamo.core.config;

import io.dynamo.api.admin.StoreMode;
import io.dynamo.core.config.NodeSettings.RequestDefaults;
import io.dynamo.core.config.NodeSettings.StoreDurability;
import io.dynamo.core.config.NodeSettings.StoreSettings;
import io.dynamo.internal.store.Stores;
import io.dynamo.spi.PluginConfig;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads quorums and stores, and refuses impossible numbers. */
final class StoresReader {

    /** A number of replicas and the setting that it comes from. */
    private record Count(String name, int value) {}

    private static final Pattern OF_A_STORE = Pattern.compile("stores\\.([^.\"]+)\\..*");

    private final PluginConfig config;

    StoresReader(PluginConfig config) {
        this.config = config;
    }

    StoreSettings storeDefaults() {
        Count n = count("", "n", 0);
        return new StoreSettings(
                n.value(),
                StoreDefinition.NONE,
                Optional.empty(),
                Optional.empty(),
                true,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                defaults("", n));
    }

    Map<String, StoreSettings> stores() {
        Map<String, StoreSettings> stores = new LinkedHashMap<>();
        config.keys().stream()
                .map(OF_A_STORE::matcher)
                .filter(Matcher::matches)
                .forEach(match -> stores.computeIfAbsent(match.group(1), name -> store(name, match.group())));
        return Collections.unmodifiableMap(stores);
    }

    private StoreSettings store(String name, String firstKey) {
        if (!Stores.NAME.matcher(name).matches()) {
            config.refuse(firstKey, "a store name of 1 to 64 letters, digits, dashes or underscores");
        }
        Count n = count(name, "n", 0);
        Optional<String> reconciler = config.given(key(name, "reconciler"));
        boolean isLww = reconciler.equals(Optional.of("lww"));
        StoreMode mode = StoreMode.valueOf(config.given(key(name, "mode"))
                .orElse(isLww ? "lww" : "undecided")
                .toUpperCase(Locale.ROOT));
        if (reconciler.isPresent() && isLww != (mode == StoreMode.LWW)) {
            config.refuse(
                    key(name, "reconciler"),
                    (isLww ? "any other reconciler" : "lww") + ", because " + config.describe(key(name, "mode")));
        }
        Optional<StoreDurability> durability = config.given(key(name, "durability"))
                .map(text ->
                        StoreDurability.valueOf(text.toUpperCase(Locale.ROOT).replace('-', '_')));
        return new StoreSettings(
                n.value(),
                new StoreDefinition(
                        mode, config.optional(key(name, "n"), config::number).orElse(StoreDefinition.UNDECIDED_N)),
                durability,
                writeBuffer(name, durability),
                config.text(key(name, "blind-put")).equals("allow"),
                clockTruncation(name, n),
                config.optional(key(name, "expires-after"), config::duration),
                reconciler,
                defaults(name, n));
    }

    /** Requires an explicit durability, because the default of the engine may be {@code sync}. */
    private Optional<Integer> writeBuffer(String name, Optional<StoreDurability> durability) {
        Optional<Integer> objectsMax = config.optional(key(name, "unsynced-writes-max"), config::number);
        if (objectsMax.isPresent() && durability.orElse(StoreDurability.SYNC) == StoreDurability.SYNC) {
            config.refuse(
                    key(name, "unsynced-writes-max"),
                    "off, because " + config.describe(key(name, "durability")) + " and not buffered or one-of-n");
        }
        return objectsMax;
    }

    /**
     * Requires room for 2 N entries. Each of the N replicas needs one entry; with less room, an entry could be removed
     * as soon as its incarnation has ended.
     */
    private Optional<Integer> clockTruncation(String name, Count n) {
        Optional<Integer> entriesMax = config.optional(key(name, "clock-truncation"), config::number);
        if (entriesMax.isPresent() && entriesMax.get() < 2 * n.value()) {
            config.refuse(
                    key(name, "clock-truncation"), "off, or at least " + 2 * n.value() + ", twice " + describe(n));
        }
        return entriesMax;
    }

    /** Returns complete defaults. An empty name stands for stores that the configuration does not name. */
    private RequestDefaults defaults(String store, Count n) {
        int majority = n.value() / 2 + 1;
        Count r = count(store, "r", majority);
        Count w = count(store, "w", majority);
        Count pr = count(store, "pr", 0);
        Count pw = count(store, "pw", 0);
        Count durable = new Count(key(store, "durable"), store.isEmpty() ? 0 : config.number(key(store, "durable")));
        atMost(r, n);
        atMost(w, n);
        atMost(pr, r);
        atMost(pw, w);
        atMost(durable, w);
        // A request that outlasts the retention of write ids could not be retried safely.
        String timeout = ownOrShared(store, "timeout", "request.timeout");
        SettingsReader.inOrder(config, timeout, "write-id.retention", config::duration);
        boolean askAll =
                config.text(ownOrShared(store, "fan-out", "read.fan-out")).equals("all");
        return new RequestDefaults(
                r.value(), w.value(), pr.value(), pw.value(), durable.value(), config.duration(timeout), askAll);
    }

    /** Returns the store's own number, else the shared one or its default, else the computed one. */
    private Count count(String store, String setting, int computed) {
        String key = ownOrShared(store, setting, "quorum." + setting);
        return new Count(key, config.optional(key, config::number).orElse(computed));
    }

    private String ownOrShared(String store, String setting, String shared) {
        return config.given(key(store, setting)).isPresent() ? key(store, setting) : shared;
    }

    private static String key(String store, String setting) {
        return "stores." + store + "." + setting;
    }

    private void atMost(Count count, Count limit) {
        if (count.value() > limit.value()) {
            config.refuse(count.name(), "at most " + describe(limit));
        }
    }

    private String describe(Count count) {
        return config.keys().contains(count.name())
                ? config.describe(count.name())
                : count.name() + " = " + count.value() + " (default)";
    }
}

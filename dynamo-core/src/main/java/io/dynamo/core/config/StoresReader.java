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

/**
 * Reads and validates the settings under {@code stores.NAME}. Most that a store omits come from a shared setting, such
 * as {@code quorum.n}. The empty store name stands for all stores that the configuration does not name.
 */
final class StoresReader {

    /** A number of replicas and the setting that it comes from. */
    private record Count(String name, int value) {}

    private static final Pattern STORE_SETTING = Pattern.compile("stores\\.([^.\"]+)\\..*");

    private final PluginConfig config;

    StoresReader(PluginConfig config) {
        this.config = config;
    }

    StoreSettings storeDefaults() {
        Count n = readCount(/* store= */ "", "n", /* fallback= */ 0);
        return new StoreSettings(
                n.value(),
                StoreDefinition.NONE,
                /* durability= */ Optional.empty(),
                /* writeBuffer= */ Optional.empty(),
                /* blindPut= */ true,
                /* clockTruncation= */ Optional.empty(),
                /* expiresAfter= */ Optional.empty(),
                /* reconciler= */ Optional.empty(),
                defaults(/* store= */ "", n),
                /* explicitR= */ Optional.empty(),
                /* explicitW= */ Optional.empty());
    }

    Map<String, StoreSettings> stores() {
        Map<String, StoreSettings> stores = new LinkedHashMap<>();
        config.keys().stream()
                .map(STORE_SETTING::matcher)
                .filter(Matcher::matches)
                .forEach(match -> stores.computeIfAbsent(match.group(1), name -> store(name, match.group())));
        return Collections.unmodifiableMap(stores);
    }

    private StoreSettings store(String name, String firstKey) {
        if (!Stores.NAME.matcher(name).matches()) {
            config.refuse(firstKey, "a store name of 1 to 64 letters, digits, dashes or underscores");
        }
        Count n = readCount(name, "n", /* fallback= */ 0);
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
                defaults(name, n),
                config.optional(key(name, "r"), config::number),
                config.optional(key(name, "w"), config::number));
    }

    /** Reads the size of the write buffer, which needs an explicit durability other than {@code sync}. */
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
     * Reads the maximum length of a version vector, which must be at least 2 N. Each of the N replicas has an entry,
     * and starts a new one when it restarts. With less room, its previous entry could be removed right after a restart.
     */
    private Optional<Integer> clockTruncation(String name, Count n) {
        Optional<Integer> entriesMax = config.optional(key(name, "clock-truncation"), config::number);
        if (entriesMax.isPresent() && entriesMax.get() < 2 * n.value()) {
            config.refuse(
                    key(name, "clock-truncation"), "off, or at least " + 2 * n.value() + ", twice " + describe(n));
        }
        return entriesMax;
    }

    /** Reads and validates the options that a store's requests use unless they set their own. */
    private RequestDefaults defaults(String store, Count n) {
        int majority = n.value() / 2 + 1;
        Count r = readCount(store, "r", majority);
        Count w = readCount(store, "w", majority);
        Count pr = readCount(store, "pr", RequestDefaults.PR_BY_CALL);
        Count pw = readCount(store, "pw", 0);
        Count durable = new Count(key(store, "durable"), store.isEmpty() ? 0 : config.number(key(store, "durable")));
        checkAtMost(r, n);
        checkAtMost(w, n);
        checkAtMost(pr, r);
        checkAtMost(pw, w);
        checkAtMost(durable, w);
        // Nodes recognize a retry by its write id, so a request must not last longer than they remember that id.
        String timeout = effectiveKey(store, "timeout", "request.timeout");
        SettingsReader.checkAtMost(config, timeout, "write-id.retention", config::duration);
        boolean askAll =
                config.text(effectiveKey(store, "fan-out", "read.fan-out")).equals("all");
        return new RequestDefaults(
                r.value(), w.value(), pr.value(), pw.value(), durable.value(), config.duration(timeout), askAll);
    }

    /** Returns the store's own setting, or else the shared {@code quorum.*} setting, or else the fallback. */
    private Count readCount(String store, String setting, int fallback) {
        String key = effectiveKey(store, setting, "quorum." + setting);
        return new Count(key, config.optional(key, config::number).orElse(fallback));
    }

    private String effectiveKey(String store, String setting, String shared) {
        return config.given(key(store, setting)).isPresent() ? key(store, setting) : shared;
    }

    private static String key(String store, String setting) {
        return "stores." + store + "." + setting;
    }

    private void checkAtMost(Count count, Count limit) {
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

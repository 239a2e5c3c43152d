package io.dynamo.transport.grpc;

import io.dynamo.internal.store.Stores;
import io.dynamo.spi.PluginConfig;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Holds the settings under {@code transport.grpc.access}: what clients may do, by the names in their certificates.
 *
 * @param enabled whether access is configured, even if nothing is granted
 * @param granted the stores by client and right
 */
record Rights(boolean enabled, Map<String, Map<Right, Set<String>>> granted) {

    /** Stands for all stores, and for the cluster as a whole. */
    static final String ALL = "*";

    /** A name with dots is quoted. A list has a setting for each element, or one with commas. */
    private static final Pattern KEY = Pattern.compile("access\\.\"?(.+?)\"?\\.(read|write|admin)(\\.\\d+)?");

    /** The section itself, or a client's name alone. */
    private static final String NO_PERMISSION = "access(\\.[^.]+|\\.\"[^\"]+\")?";

    /** No right includes another. */
    enum Right {
        READ,
        WRITE,
        ADMIN
    }

    static Rights read(PluginConfig config) {
        Map<String, Map<Right, Set<String>>> granted = new LinkedHashMap<>();
        List<String> keys = config.keys().stream()
                .filter(key -> key.matches("access(\\..*)?"))
                .toList();
        for (String key : keys) {
            Matcher parts = KEY.matcher(key);
            if (parts.matches()) {
                Right right = Right.valueOf(parts.group(2).toUpperCase(Locale.ROOT));
                Set<String> stores = granted.computeIfAbsent(parts.group(1), name -> new EnumMap<>(Right.class))
                        .computeIfAbsent(right, same -> new LinkedHashSet<>());
                if (right != Right.ADMIN) {
                    stores.addAll(stores(config, key));
                } else if (config.flag(key, false)) {
                    stores.add(ALL);
                }
            } else if (key.matches(NO_PERMISSION) && !config.text(key, "").isBlank()) {
                config.refuse(key, "a section with read, write or admin for each client");
            }
        }
        return new Rights(!keys.isEmpty(), granted);
    }

    private static List<String> stores(PluginConfig config, String key) {
        String text = config.text(key, "").trim();
        List<String> stores = text.isEmpty() ? List.of() : List.of(text.split("\\s*,\\s*", -1));
        try {
            stores.stream().filter(store -> !store.equals(ALL)).forEach(Stores::checkName);
        } catch (IllegalArgumentException e) {
            config.refuse(key, "whole names of stores, or \"*\" for all");
        }
        return stores;
    }

    /** Returns whether a certificate with these names belongs to a client. Without settings, all do. */
    boolean knows(List<String> names) {
        return !enabled || names.stream().anyMatch(granted::containsKey);
    }

    /** Returns whether one of the names has a right. Without settings, all may read and write. */
    boolean allow(List<String> names, Right right, String store) {
        if (!enabled) {
            return right != Right.ADMIN;
        }
        return names.stream()
                .map(name -> granted.getOrDefault(name, Map.of()).getOrDefault(right, Set.of()))
                .anyMatch(stores -> stores.contains(ALL) || stores.contains(store));
    }
}

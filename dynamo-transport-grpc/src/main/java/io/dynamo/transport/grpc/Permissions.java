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
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Holds the settings under {@code transport.grpc.access}: what clients may do, by the names in their certificates.
 *
 * @param enabled whether access is configured, even if nothing is granted
 * @param granted for each listed client and permission, the stores to which it applies
 */
record Permissions(boolean enabled, Map<String, Map<Permission, Set<String>>> granted, UnlistedClients unlisted) {

    /** Stands for all stores, and for the cluster as a whole. */
    static final String ALL = "*";

    /** Matches {@code access.CLIENT.PERMISSION}, with optional quotes around the client and an optional list index. */
    private static final Pattern KEY = Pattern.compile("access\\.\"?(.+?)\"?\\.(read|write|admin)(\\.\\d+)?");

    /** Matches a key that names no permission: {@code access} or {@code access.CLIENT}. */
    private static final String NO_PERMISSION = "access(\\.[^.]+|\\.\"[^\"]+\")?";

    /** No permission includes another. */
    enum Permission {
        READ,
        WRITE,
        ADMIN
    }

    static Permissions read(PluginConfig config) {
        Map<String, Map<Permission, Set<String>>> granted = new LinkedHashMap<>();
        List<String> keys = config.keys().stream()
                .filter(key -> key.matches("access(\\..*)?"))
                .toList();
        for (String key : keys) {
            Matcher parts = KEY.matcher(key);
            if (parts.matches()) {
                Permission permission = Permission.valueOf(parts.group(2).toUpperCase(Locale.ROOT));
                Set<String> stores = granted.computeIfAbsent(parts.group(1), name -> new EnumMap<>(Permission.class))
                        .computeIfAbsent(permission, unused -> new LinkedHashSet<>());
                if (permission != Permission.ADMIN) {
                    stores.addAll(stores(config, key));
                } else if (config.flag(key, false)) {
                    stores.add(ALL);
                }
            } else if (key.matches(NO_PERMISSION) && !config.text(key, "").isBlank()) {
                config.refuse(key, "a section with read, write or admin for each client");
            }
        }
        Executor threads = Thread.ofVirtual().name("dynamo-permissions")::start;
        return new Permissions(
                !keys.isEmpty(), granted, new UnlistedClients(config::lookUp, System::nanoTime, threads));
    }

    /** Completes when the other methods can answer for these names, or when waiting is of no use. */
    CompletableFuture<Void> lookUp(List<String> names) {
        return CompletableFuture.allOf(names.stream()
                .filter(name -> !granted.containsKey(name))
                .map(unlisted::lookUp)
                .toArray(CompletableFuture<?>[]::new));
    }

    private Map<Permission, Set<String>> grantedTo(String name) {
        Map<Permission, Set<String>> listed = granted.get(name);
        return listed != null ? listed : unlisted.grantedTo(name);
    }

    private boolean hasPermissions(List<String> names) {
        return names.stream().anyMatch(name -> !grantedTo(name).isEmpty());
    }

    private static List<String> stores(PluginConfig config, String key) {
        String text = config.text(key, "").trim();
        List<String> stores = text.isEmpty()
                ? List.of()
                : List.of(text.replaceFirst("\\s*,$", "").split("\\s*,\\s*", -1));
        try {
            stores.stream().filter(store -> !store.equals(ALL)).forEach(Stores::checkName);
        } catch (IllegalArgumentException e) {
            config.refuse(key, "whole names of stores, or \"*\" for all");
        }
        return stores;
    }

    /** Returns whether a certificate with these names belongs to a client. If access is not configured, all do. */
    boolean isKnownClient(List<String> names) {
        return !enabled || hasPermissions(names);
    }

    /** Returns the stores for which the settings grant a permission to one of the names, in alphabetical order. */
    Set<String> grantedStores(List<String> names, Permission permission) {
        Set<String> stores = new TreeSet<>();
        names.forEach(name -> stores.addAll(grantedTo(name).getOrDefault(permission, Set.of())));
        return stores;
    }

    /** Returns whether one of the names has a permission. If access is not configured, all may read and write. */
    boolean allows(List<String> names, Permission permission, String store) {
        if (!enabled && !hasPermissions(names)) {
            return permission != Permission.ADMIN;
        }
        return names.stream()
                .map(name -> grantedTo(name).getOrDefault(permission, Set.of()))
                .anyMatch(stores -> stores.contains(ALL) || stores.contains(store));
    }
}

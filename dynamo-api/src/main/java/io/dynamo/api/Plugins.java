package io.dynamo.api;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.stream.Stream;

/**
 * Loads plug-ins with {@link ServiceLoader}. It tries this library's class loader first, and then the thread's context
 * class loader.
 *
 * <p><b>Internal:</b> only the modules of this library use it, and any release may change it.
 *
 * @hidden
 */
public final class Plugins {

    private Plugins() {}

    /**
     * Returns all providers of a service, one for each class.
     *
     * @return the providers, starting with those that this library's class loader finds
     */
    public static <S> Stream<S> load(Class<S> service) {
        Objects.requireNonNull(service, "service");
        Map<String, S> found = new LinkedHashMap<>();
        ServiceLoader.load(service, Plugins.class.getClassLoader())
                .forEach(provider -> found.putIfAbsent(provider.getClass().getName(), provider));
        var unused = addUsable(ServiceLoader.load(service).iterator(), found);
        return found.values().stream();
    }

    /**
     * Describes the providers that {@link #load} has ignored, for use in a "provider not found" message.
     *
     * @return the end of a sentence; empty if all were usable
     */
    public static String ignored(Class<?> service) {
        Objects.requireNonNull(service, "service");
        List<String> reasons = addUsable(ServiceLoader.load(service).iterator(), new LinkedHashMap<>());
        return reasons.isEmpty() ? "" : "; ignored: " + String.join(", ", reasons);
    }

    /**
     * Adds the providers that can be loaded, and returns an error message for each of the others. In an application
     * server, the context class loader often sees a second copy of this library. The providers of that copy cannot be
     * used, because they implement its own copy of the service interface.
     */
    private static <S> List<String> addUsable(Iterator<S> providers, Map<String, ? super S> found) {
        List<String> ignored = new ArrayList<>();
        while (true) {
            try {
                if (!providers.hasNext()) {
                    return ignored;
                }
                S provider = providers.next();
                found.putIfAbsent(provider.getClass().getName(), provider);
            } catch (ServiceConfigurationError e) {
                ignored.add(e.getMessage());
            }
        }
    }
}

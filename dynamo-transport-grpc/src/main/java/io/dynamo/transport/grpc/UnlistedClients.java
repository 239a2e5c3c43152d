package io.dynamo.transport.grpc;

import io.dynamo.api.DynamoConfig.Setting;
import io.dynamo.spi.PluginConfig;
import io.dynamo.transport.grpc.Permissions.Permission;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;

/** Reads the permissions of a client from a source of settings that cannot list its names. Thread-safe. */
final class UnlistedClients {
    /** Some sources report an outage as a missing setting, so they are asked again. */
    static final long ABSENCE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** A source might give other characters a meaning, as in a URL or a path. */
    private static final Pattern PLAIN_NAME = Pattern.compile("[\\p{L}\\p{N}_ .@*-]+");

    private final Function<String, Optional<Setting>> source;
    private final LongSupplier clock;
    private final Map<String, Answer> answers = new ConcurrentHashMap<>();

    private record Answer(Map<Permission, Set<String>> granted, long readNanos) {}

    UnlistedClients(Function<String, Optional<Setting>> source, LongSupplier clock) {
        this.source = source;
        this.clock = clock;
    }

    /** Returns the stores for each permission of a name. If the source fails, it throws, and the next call asks again. */
    Map<Permission, Set<String>> grantedTo(String name) {
        Answer answer = answers.get(name);
        if (answer == null || (answer.granted.isEmpty() && clock.getAsLong() - answer.readNanos >= ABSENCE_NANOS)) {
            answer = new Answer(PLAIN_NAME.matcher(name).matches() ? read(name) : Map.of(), clock.getAsLong());
            answers.put(name, answer);
        }
        return answer.granted;
    }

    private Map<Permission, Set<String>> read(String name) {
        Map<String, Setting> found = new LinkedHashMap<>();
        try {
            for (Permission permission : Permission.values()) {
                String key = "access." + name + "." + permission.name().toLowerCase(Locale.ROOT);
                source.apply(key).ifPresent(setting -> found.put(key, setting));
            }
        } catch (RuntimeException e) {
            throw new IllegalStateException("the node cannot read transport.grpc.access." + name, e);
        }
        PluginConfig config = new PluginConfig("transport.grpc", found);
        Permissions own = Permissions.read(config);
        if (!config.problems().isEmpty()) {
            throw new SecurityException(String.join("; ", config.problems()));
        }
        return own.granted().getOrDefault(name, Map.of());
    }
}

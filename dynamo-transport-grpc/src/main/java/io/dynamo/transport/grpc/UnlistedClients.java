package io.dynamo.transport.grpc;

import io.dynamo.api.DynamoConfig.Setting;
import io.dynamo.spi.PluginConfig;
import io.dynamo.transport.grpc.Permissions.Permission;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads the permissions of a client from a source of settings that cannot list its names. The source may block, so it is
 * never asked on the caller's thread, and only once at a time for a name. Thread-safe.
 */
final class UnlistedClients {
    /** Some sources report an outage as a missing setting, so they are asked again. */
    static final long ABSENCE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** How long a call waits for the source. */
    private static final long WAIT_SECONDS = 5;

    /** A source might give other characters a meaning, as in a URL or a path. */
    private static final Pattern PLAIN_NAME = Pattern.compile("[\\p{L}\\p{N}_ .@*-]+");

    private static final CompletableFuture<Void> KNOWN = CompletableFuture.completedFuture(null);

    private final Function<String, Optional<Setting>> source;
    private final LongSupplier clock;
    private final Executor executor;
    private final Map<String, Client> clients = new ConcurrentHashMap<>();

    /** The source's last answer for a name. */
    private record Answer(
            Map<Permission, Set<String>> granted, @Nullable RuntimeException failure, long readNanos) {}

    private final class Client {
        private final String name;
        private volatile @Nullable Answer last;

        // Guarded by this; null unless the source is being asked.
        private @Nullable CompletableFuture<Void> asking;

        Client(String name) {
            this.name = name;
        }

        CompletableFuture<Void> lookUp() {
            Answer answer = last;
            if (answer == null || answer.failure != null) {
                return ask();
            } else if (answer.granted.isEmpty() && clock.getAsLong() - answer.readNanos >= ABSENCE_NANOS) {
                var _ = ask();
            }
            return KNOWN;
        }

        private synchronized CompletableFuture<Void> ask() {
            if (asking != null) {
                return asking;
            }
            CompletableFuture<Void> answered = new CompletableFuture<>();
            asking = answered;
            executor.execute(() -> {
                try {
                    last = readAnswer(name);
                } finally {
                    finish();
                    answered.complete(null);
                }
            });
            return answered.completeOnTimeout(null, WAIT_SECONDS, TimeUnit.SECONDS);
        }

        private synchronized void finish() {
            asking = null;
        }
    }

    UnlistedClients(Function<String, Optional<Setting>> source, LongSupplier clock, Executor executor) {
        this.source = source;
        this.clock = clock;
        this.executor = executor;
    }

    /** Asks the source if that is due. Completes when there is an answer, or when a call has waited long enough. */
    CompletableFuture<Void> lookUp(String name) {
        return clients.computeIfAbsent(name, Client::new).lookUp();
    }

    /** Returns the stores for each permission of a name, as last read. Throws if the source has failed or not answered. */
    Map<Permission, Set<String>> grantedTo(String name) {
        Client client = clients.computeIfAbsent(name, Client::new);
        var _ = client.lookUp();
        Answer answer = client.last;
        if (answer == null) {
            throw new IllegalStateException("the node is still waiting for transport.grpc.access." + name);
        } else if (answer.failure != null) {
            throw answer.failure;
        }
        return answer.granted;
    }

    private Answer readAnswer(String name) {
        try {
            return new Answer(PLAIN_NAME.matcher(name).matches() ? read(name) : Map.of(), null, clock.getAsLong());
        } catch (RuntimeException e) {
            return new Answer(Map.of(), e, clock.getAsLong());
        }
    }

    private Map<Permission, Set<String>> read(String name) {
        Map<String, Setting> found = new LinkedHashMap<>();
        try {
            for (Permission permission : Permission.values()) {
                String key = "access." + name + "." + permission.name().toLowerCase(Locale.ROOT);
                source.apply(key).ifPresent(setting -> found.put(key, setting));
            }
        } catch (RuntimeException | LinkageError e) {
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

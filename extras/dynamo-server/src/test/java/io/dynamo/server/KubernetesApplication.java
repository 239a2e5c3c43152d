package io.dynamo.server;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.client.DynamoClient;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The client of {@code .ci/kubernetes}, with default timeouts and no retries of its own. "write" writes and reads new keys
 * until it is killed. "check" fails unless all keys on standard input have their values.
 */
final class KubernetesApplication {

    private KubernetesApplication() {}

    public static void main(String[] args) {
        Store<String> carts = DynamoClient.connect(
                        Settings.withOverrides(DynamoConfig.empty()).forClient())
                .store("carts", Codec.utf8(), Reconciler.siblings());
        if (args[0].equals("write")) {
            AtomicInteger count = new AtomicInteger();
            var unused = Executors.newSingleThreadScheduledExecutor()
                    .scheduleWithFixedDelay(
                            () -> write(carts, "k" + count.incrementAndGet()), 0, 100, TimeUnit.MILLISECONDS);
            return;
        }
        List<String> keys = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
                .lines()
                .toList();
        List<String> missing = keys.stream()
                .filter(key -> !carts.get(key).value().equals(Optional.of("cart " + key)))
                .toList();
        System.out.println(keys.size() + " keys checked; missing: " + missing);
        System.exit(missing.isEmpty() && !keys.isEmpty() ? 0 : 1);
    }

    private static void write(Store<String> carts, String key) {
        try {
            carts.put(key, "cart " + key, Context.none());
            System.out.println("acknowledged " + key);
            if (carts.get(key).value().isEmpty()) {
                System.out.println("failed " + key + " at " + Instant.now() + ": a read missed the write");
            }
        } catch (RuntimeException e) {
            System.out.println("failed " + key + " at " + Instant.now() + ": " + e);
        }
    }
}

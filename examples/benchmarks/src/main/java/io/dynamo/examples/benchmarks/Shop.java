package io.dynamo.examples.benchmarks;

import io.dynamo.api.AsyncStore;
import io.dynamo.api.Codec;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.testkit.internal.VirtualHosts;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** The requests of a small shop: logins that expire, carts that are deleted at the checkout, and stock that changes for ever. */
final class Shop {
    static final int PRODUCTS = 20;
    private static final int CUSTOMERS = 100;
    private static final Duration LOGIN = Duration.ofMinutes(30);

    private final VirtualHosts hosts;
    private final Random random = new Random(1);
    private final Queue<Duration> loginEnds = new ArrayDeque<>();
    private final Set<String> carts = new HashSet<>();
    private final Map<String, Integer> sold = new HashMap<>();
    private long requests;

    Shop(VirtualHosts hosts) {
        this.hosts = hosts;
    }

    /** A customer logs in and adds to a cart; every third one buys. */
    void visit(DynamoNode node) {
        byte[] token = new byte[600];
        random.nextBytes(token);
        loginEnds.add(hosts.now().plus(LOGIN));
        ask(store(node, "logins")
                .put("login-" + requests, HexFormat.of().formatHex(token), Option.expiresAfter(LOGIN)));
        String cart = "cart-" + random.nextInt(CUSTOMERS);
        carts.add(cart);
        ask(store(node, "carts").update(cart, old -> Optional.of(old.orElse("") + "item;")));
        if (random.nextInt(3) == 0) {
            carts.remove(cart);
            ask(store(node, "carts").update(cart, old -> Optional.empty()));
            sell(node);
        }
    }

    /** Counts a sale, and checks that no earlier one was lost. */
    void sell(DynamoNode node) {
        String product = product(random.nextInt(PRODUCTS));
        String expected = String.valueOf(sold.merge(product, 1, Integer::sum));
        Optional<String> stored = ask(store(node, "stock")
                .update(product, old -> Optional.of(String.valueOf(Integer.parseInt(old.orElse("0")) + 1))));
        if (!stored.equals(Optional.of(expected))) {
            throw new IllegalStateException(product + " was sold " + expected + " times, but the store says " + stored);
        }
    }

    static String product(int number) {
        return "product-" + number;
    }

    long liveKeys() {
        loginEnds.removeIf(end -> end.compareTo(hosts.now()) < 0);
        return (long) loginEnds.size() + carts.size() + sold.size();
    }

    long requests() {
        return requests;
    }

    private <T> T ask(CompletionStage<T> request) {
        requests++;
        return hosts.await(request);
    }

    private static AsyncStore<String> store(DynamoNode node, String name) {
        return node.store(name, Codec.utf8(), Reconciler.siblings()).async();
    }
}

package io.dynamo.examples.cart;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.examples.cart.RestClient.Answer;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.locks.LockSupport;
import org.awaitility.Awaitility;

/** Adds items to a few carts, with one client for each node, and remembers which ones were acknowledged. */
final class SteadyAdds implements AutoCloseable {

    private static final int CARTS = 20;
    private static final int MORE = 5;
    private static final double REFUSED_SHARE_MAX = 0.001;
    private static final Duration FOUND_WITHIN = Duration.ofSeconds(30);

    private final RunningNodes cluster;
    private final Duration pause;
    private final Map<String, Set<String>> acknowledged = new ConcurrentSkipListMap<>();
    private final List<Thread> clients = new ArrayList<>();
    private final Queue<String> refused = new ConcurrentLinkedQueue<>();
    private final Set<String> used = new ConcurrentSkipListSet<>();
    private long stepNanos = System.nanoTime();

    /** Each client waits for a while after each item. */
    SteadyAdds(RunningNodes cluster, Duration pause) {
        this.cluster = cluster;
        this.pause = pause;
    }

    /** Starts a client of a node. It waits while the node is down. */
    void through(String id) {
        acknowledged.put(id, new ConcurrentSkipListSet<>());
        used.add(id);
        Thread client = new Thread(() -> addUntilOver(id), "client-" + id);
        clients.add(client);
        client.start();
    }

    /** Ends the client of a node that is to leave: it will refuse all requests. */
    void stopThrough(String id) {
        used.remove(id);
    }

    private void addUntilOver(String id) {
        for (int i = 0; used.contains(id); i++) {
            if (cluster.ids().contains(id)) {
                add(id, cart(i % CARTS), id + "-" + i);
            }
            LockSupport.parkNanos(pause.toNanos());
        }
    }

    private void add(String id, String cart, String sku) {
        try {
            Answer answer = cluster.client(id).add(cart, id, sku, 1);
            if (answer.status() == 200) {
                acknowledged.get(id).add(sku);
            } else {
                refusedBy(id, sku + ": " + answer.json());
            }
        } catch (UncheckedIOException e) {
            refusedBy(id, sku + ": " + e);
        }
    }

    /** A node that the test has stopped meanwhile has promised nothing. */
    private void refusedBy(String id, String what) {
        if (cluster.ids().contains(id)) {
            refused.add(what);
            System.out.println("refused: " + what);
        }
    }

    /** Waits until each of these nodes has acknowledged more items. */
    void awaitMoreThrough(String... ids) {
        for (String id : ids) {
            int enough = acknowledged.get(id).size() + MORE;
            Awaitility.await("writes through " + id)
                    .atMost(ServiceProcess.PATIENCE)
                    .until(() -> acknowledged.get(id).size() >= enough);
        }
    }

    /** Every running node finds every acknowledged item. */
    void assertNothingIsLost(String step) {
        Set<String> expected = new TreeSet<>();
        acknowledged.values().forEach(expected::addAll);
        Awaitility.await(step)
                .atMost(FOUND_WITHIN)
                .untilAsserted(() -> assertThat(cluster.ids())
                        .allSatisfy(id -> assertThat(itemsThrough(id)).containsAll(expected)));
        long now = System.nanoTime();
        System.out.printf(
                Locale.ROOT,
                "%s: %.1f s, %d writes, %d refused, 0 lost%n",
                step,
                (now - stepNanos) / 1e9,
                expected.size(),
                refused.size());
        stepNanos = now;
    }

    /** Clients that were refused could not have gone on. Those of nodes that were down do not count. */
    void assertHardlyAnyRefused() {
        int writes = acknowledged.values().stream().mapToInt(Set::size).sum();
        assertThat(refused).as("refused, of %d", writes).hasSizeLessThanOrEqualTo((int) (writes * REFUSED_SHARE_MAX));
    }

    private Set<String> itemsThrough(String id) {
        Set<String> items = new TreeSet<>();
        for (int i = 0; i < CARTS; i++) {
            items.addAll(cluster.client(id).get("/carts/" + cart(i)).items().keySet());
        }
        return items;
    }

    private static String cart(int number) {
        return "cart-" + number;
    }

    @Override
    public void close() throws InterruptedException {
        used.clear();
        for (Thread client : clients) {
            client.join();
        }
    }
}

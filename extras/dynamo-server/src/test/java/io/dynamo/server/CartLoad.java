package io.dynamo.server;

import static io.dynamo.testsupport.ChildProcess.patiently;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.client.mapping.ErrorMapper;
import io.dynamo.client.proto.Failure;
import io.dynamo.client.proto.Outcome;
import io.dynamo.server.NodeClient.Cart;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/** Runs clients that add distinct items to a few carts, and records the outcome for each item. */
final class CartLoad implements AutoCloseable {

    private static final int CARTS = 20;
    private static final Duration FOUND_WITHIN = Duration.ofSeconds(30);
    private static final Duration OUTAGE_PAUSE = Duration.ofMillis(200);

    private final Cluster cluster;
    private final String name;
    private final Duration pause;
    private final List<CompletableFuture<Void>> clients = new ArrayList<>();
    private final Set<String> used = ConcurrentHashMap.newKeySet();
    private final AtomicInteger next = new AtomicInteger();
    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private final Set<String> notApplied = ConcurrentHashMap.newKeySet();
    private final Map<String, Integer> acknowledgedBy = new ConcurrentHashMap<>();
    private final Queue<String> refused = new ConcurrentLinkedQueue<>();
    private volatile List<String> excusedNodes = List.of();
    private volatile long excusedUntilNanos = System.nanoTime();

    /**
     * Starts no client yet.
     *
     * @param name sets its carts apart from those of other loads
     * @param pause how long a client waits after each item
     */
    CartLoad(Cluster cluster, String name, Duration pause) {
        this.cluster = cluster;
        this.name = name;
        this.pause = pause;
    }

    /** Starts a client that tries each of these nodes once for an item, even nodes that are down. */
    void through(String... ids) {
        used.addAll(List.of(ids));
        clients.add(CompletableFuture.runAsync(
                () -> {
                    while (used.containsAll(List.of(ids))) {
                        LockSupport.parkNanos((add(List.of(ids)) ? pause : OUTAGE_PAUSE).toNanos());
                    }
                },
                task -> new Thread(task, "client").start()));
    }

    /** Stops the clients of a node that is about to leave and refuse all requests. */
    void stopThrough(String id) {
        used.remove(id);
    }

    /** Excuses the refusal of every add that is under way, or begins within this time. Replaces an earlier excuse. */
    void excuseFor(Duration time) {
        excusedUntilNanos = System.nanoTime() + time.toNanos();
    }

    /** Excuses the refusals of these nodes, and of no others. */
    void excuse(List<String> ids) {
        excusedNodes = ids;
    }

    /** Adds one item. Returns false after an excused failure: the test has caused an outage, or stopped these nodes. */
    private boolean add(List<String> ids) {
        int number = next.getAndIncrement();
        String item = "item-" + number;
        long beganNanos = System.nanoTime();
        List<String> running = new ArrayList<>(cluster.running());
        List<String> errors = new ArrayList<>();
        boolean mayBeApplied = false;
        for (int tries = 0; tries < ids.size(); tries++) {
            String id = ids.get((number + tries) % ids.size());
            Cart read = null;
            try {
                read = cluster.client(id).getToAdd(cart(number));
                cluster.client(id).put(read, item);
                acknowledged.add(item);
                acknowledgedBy.merge(id, 1, Integer::sum);
                return true;
            } catch (StatusRuntimeException e) {
                mayBeApplied |= read != null && !isNotApplied(e);
                errors.add(id + ": " + e.getMessage());
            }
        }
        if (!mayBeApplied) {
            notApplied.add(item);
        }
        running.retainAll(cluster.running());
        running.removeAll(excusedNodes);
        if (beganNanos - excusedUntilNanos < 0 || ids.stream().noneMatch(running::contains)) {
            return false;
        }
        return refused.add(item + " while " + running + " ran: " + errors);
    }

    /** Writes an item to each cart, without a read. The node must answer that it has not applied them. */
    void assertWritesAreRefusedBy(String id) {
        for (int i = 0; i < CARTS; i++) {
            Cart cart = Cart.unread(cart(i));
            String item = "refused-" + i;
            assertThatThrownBy(() -> cluster.client(id).put(cart, item)).matches(CartLoad::isNotApplied);
            notApplied.add(item);
        }
    }

    private static boolean isNotApplied(Throwable thrown) {
        Failure failure = ErrorMapper.failureOf(thrown);
        return failure != null && failure.getOutcome() == Outcome.OUTCOME_NOT_APPLIED;
    }

    /** Waits until the given number of further items is acknowledged. */
    void awaitMore(int count) {
        int enough = acknowledged.size() + count;
        patiently(count + " writes").until(() -> acknowledged.size() >= enough);
    }

    /** Waits until each of these nodes has acknowledged a few more items. */
    void awaitMoreThrough(String... ids) {
        Map<String, Integer> before = Map.copyOf(acknowledgedBy);
        for (String id : ids) {
            int enough = before.getOrDefault(id, 0) + 5;
            patiently("writes through " + id).until(() -> acknowledgedBy.getOrDefault(id, 0) >= enough);
        }
    }

    /** Every running node finds every acknowledged item at the first attempt, and no item that was not applied. */
    void assertNothingIsLost() {
        assertAllFind(Set.copyOf(acknowledged));
        report("at the end");
    }

    /** Checks the same after a step of a test, allowing time for the replicas to repair each other. */
    void awaitNothingIsLost(String step) {
        Set<String> expected = Set.copyOf(acknowledged);
        long beganNanos = System.nanoTime();
        patiently(step)
                .atMost(FOUND_WITHIN)
                .ignoreException(StatusRuntimeException.class)
                .untilAsserted(() -> assertAllFind(expected));
        report(step + ", all found after "
                + Duration.ofNanos(System.nanoTime() - beganNanos).toMillis() + " ms");
    }

    private void assertAllFind(Set<String> expected) {
        assertThat(cluster.running()).isNotEmpty();
        for (String id : cluster.running()) {
            Set<String> found = new TreeSet<>();
            cartsThrough(id).forEach(cart -> found.addAll(cart.items()));
            assertThat(expected.stream().filter(item -> !found.contains(item)))
                    .as("acknowledged, and not found through " + id)
                    .isEmpty();
            assertThat(found.stream().filter(notApplied::contains))
                    .as("not applied, and found through " + id)
                    .isEmpty();
        }
    }

    /** At most this share of the adds was refused without an excuse. */
    void assertRefusedAtMost(double share) {
        refused.forEach(System.out::println);
        assertThat(refused)
                .as("refused, beside %d acknowledged", acknowledged.size())
                .hasSizeLessThanOrEqualTo((int) (acknowledged.size() * share));
    }

    List<Cart> cartsThrough(String id) {
        return IntStream.range(0, CARTS)
                .mapToObj(number -> cluster.client(id).get(cart(number)))
                .toList();
    }

    private String cart(int number) {
        return name + "-" + number % CARTS;
    }

    private void report(String step) {
        System.out.println(LocalTime.now() + " " + name + ", " + step + ": " + next + " adds, " + acknowledged.size()
                + " acknowledged, " + notApplied.size() + " not applied, " + refused.size()
                + " refused without an excuse, 0 lost");
    }

    /** Stops the clients. */
    void stop() {
        used.clear();
        clients.forEach(CompletableFuture::join);
    }

    @Override
    public void close() {
        stop();
    }
}

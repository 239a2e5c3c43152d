package io.dynamo.tests.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.ReadResult;
import io.dynamo.api.Store;
import io.dynamo.api.cart.AddWinsCart;
import io.dynamo.testkit.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Compares generated histories of every cart operation with plain maps. A history has two carts of 1 to 40 lines, which
 * become minutes old, so that most are compacted. {@code -Dcart.seeds=} sets the number of clusters, and
 * {@code -Ddynamo.seed=} the first seed.
 */
class CartHistoryTest {
    private static final long FIRST_SEED = Long.getLong("dynamo.seed", 1);
    private static final int SEEDS = Integer.getInteger("cart.seeds", 1);
    private static final int HISTORIES_PER_CLUSTER = 50;
    private static final int ROUNDS = 3;
    private static final int LINES_MAX = 40;

    private final List<String> wrong = new ArrayList<>();
    private int compacted;

    private SimulatedCluster cluster;
    private SplittableRandom random;

    @Test
    void operations_oneAfterAnother_matchAPlainMap() {
        check(histories -> histories.forEach(history -> history.operate(history.expected, cluster.ids(), 8)));
    }

    @Test
    void operations_onBothSidesOfAPartition_mergeAsDocumented() {
        check(histories -> {
            cluster.isolate("c", "d");
            histories.forEach(History::diverge);
            cluster.heal();
            cluster.run(Duration.ofSeconds(30));
        });
    }

    private void check(Consumer<List<History>> round) {
        for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
            cluster = SimulatedCluster.start(seed, 4, DynamoConfig.empty().with("storage.engine", "memory"));
            random = new SplittableRandom(seed);
            String name = "seed " + seed + ", history ";
            List<History> histories = IntStream.range(0, HISTORIES_PER_CLUSTER)
                    .mapToObj(number -> new History(name + number))
                    .toList();
            for (int i = 0; i < ROUNDS; i++) {
                cluster.run(Duration.ofMinutes(3));
                histories.forEach(History::compact);
                cluster.run(Duration.ofSeconds(1)); // the writes reach their third replica
                round.accept(histories);
                histories.forEach(history -> history.compare(history.expected, pick(cluster.ids())));
            }
            compacted += (int)
                    histories.stream().filter(history -> history.wasCompacted).count();
        }
        int all = SEEDS * HISTORIES_PER_CLUSTER;
        System.out.println(wrong.size() + " of " + all + " histories are wrong; " + compacted + " are compacted");
        assertThat(wrong.stream().limit(3))
                .as("%d of %d histories", wrong.size(), all)
                .isEmpty();
        assertThat(compacted).isGreaterThan(all / 2);
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private Store<AddWinsCart> store(String node) {
        return cluster.open(node).store("carts", AddWinsCart.CODEC, AddWinsCart.RECONCILER);
    }

    /** The items that a cart should have, and what has happened to them since the network partition began. */
    private static final class Expected {
        final Map<String, Integer> items = new TreeMap<>();
        final Set<String> replaced = new TreeSet<>();
        final Map<String, Assignment> assigned = new TreeMap<>();
        final Map<String, Integer> added = new TreeMap<>();

        record Assignment(int quantity, int step) {}

        Expected(Map<String, Integer> items) {
            this.items.putAll(items);
        }

        void add(String sku, int quantity) {
            items.merge(sku, quantity, Integer::sum);
            added.merge(sku, quantity, Integer::sum);
        }

        void remove(String sku) {
            Stream.of(items, assigned, added).forEach(map -> map.remove(sku));
            replaced.add(sku);
        }

        void set(String sku, int quantity, int step) {
            if (items.getOrDefault(sku, 0) != quantity) {
                remove(sku);
                items.put(sku, quantity);
                assigned.put(sku, new Assignment(quantity, step));
            }
        }

        void clear() {
            List.copyOf(items.keySet()).forEach(this::remove);
        }

        /** Starts from what neither side has replaced, then applies the later set, and then all additions. */
        Expected mergedFrom(Expected left, Expected right) {
            Expected merged = new Expected(items);
            left.replaced.forEach(merged::remove);
            right.replaced.forEach(merged::remove);
            Map<String, Assignment> later = new TreeMap<>(left.assigned);
            right.assigned.forEach((sku, one) -> later.merge(sku, one, (a, b) -> a.step > b.step ? a : b));
            later.forEach((sku, assignment) -> merged.items.put(sku, assignment.quantity));
            left.added.forEach(merged::add);
            right.added.forEach(merged::add);
            return merged;
        }
    }

    private final class History {
        final List<String> keys;
        final Map<String, Expected> expected = new TreeMap<>();
        boolean wasCompacted;

        private final List<String> steps = new ArrayList<>();
        private final List<String> busySkus = List.of(anySku(), anySku(), anySku());
        private boolean isWrong;

        History(String name) {
            keys = List.of(name + ", saved", name + ", guest");
            for (String key : keys) {
                expected.put(key, new Expected(Map.of()));
                for (int line = random.nextInt(LINES_MAX); line >= 0; line--) {
                    add(store(pick(cluster.ids())), key, expected.get(key), "sku/" + line);
                }
            }
        }

        private String anySku() {
            return "sku/" + random.nextInt(LINES_MAX);
        }

        /** Prefers a few SKUs, so that the two sides often change the same line. */
        private String sku() {
            return random.nextInt(4) == 0 ? anySku() : pick(busySkus);
        }

        private int quantity() {
            return 1 + random.nextInt(5);
        }

        /** An update compacts an old cart. Half of the carts are left for the operations of the round to compact. */
        void compact() {
            keys.stream()
                    .filter(key -> random.nextBoolean())
                    .forEach(key -> add(store(pick(cluster.ids())), key, expected.get(key), sku()));
        }

        void diverge() {
            Map<String, Expected> left = new TreeMap<>();
            Map<String, Expected> right = new TreeMap<>();
            expected.forEach((key, cart) -> {
                left.put(key, new Expected(cart.items));
                right.put(key, new Expected(cart.items));
            });
            for (int turn = random.nextInt(2, 7); turn > 0; turn--) {
                boolean isLeft = random.nextBoolean();
                operate(isLeft ? left : right, isLeft ? List.of("a", "b") : List.of("c", "d"), 1);
            }
            expected.replaceAll((key, before) -> before.mergedFrom(left.get(key), right.get(key)));
        }

        void operate(Map<String, Expected> side, List<String> nodes, int times) {
            for (int i = 0; i < times && !isWrong; i++) {
                int first = random.nextInt(2);
                String node = pick(nodes);
                steps.add("\non " + node + ", cart " + first + ":");
                operate(store(node), keys.get(first), keys.get(1 - first), side);
                cluster.run(Duration.ofMillis(2)); // the next operation is later by the clock
                compare(side, pick(nodes));
            }
        }

        private void operate(Store<AddWinsCart> store, String key, String otherKey, Map<String, Expected> side) {
            Expected cart = side.get(key);
            switch (random.nextInt(24)) {
                case 0, 1, 2, 3, 4 -> add(store, key, cart, sku());
                case 5, 6, 7, 8, 9, 10, 11, 12 -> set(store, key, cart);
                case 13, 14 -> {
                    String sku = sku();
                    update(store, key, "remove " + sku, old -> old.remove(sku));
                    cart.remove(sku);
                }
                case 15 -> {
                    Map<String, Integer> items = read(store.get(otherKey)).items();
                    update(store, key, "of " + items, old -> AddWinsCart.of(items));
                    cart.clear();
                    items.forEach((sku, quantity) -> cart.set(sku, quantity, steps.size()));
                }
                case 16 -> empty(store, key, cart);
                case 17 -> addAll(store, key, cart, checkOut(store, key, cart));
                case 18 -> addAll(store, key, cart, checkOut(store, otherKey, side.get(otherKey)));
                case 19 -> addAll(store, key, cart, read(store.get(otherKey)).items());
                default -> misuse(store, key, otherKey);
            }
        }

        private void add(Store<AddWinsCart> store, String key, Expected cart, String sku) {
            int quantity = quantity();
            update(store, key, "add " + quantity + " " + sku, old -> old.add(sku, quantity));
            cart.add(sku, quantity);
        }

        private void set(Store<AddWinsCart> store, String key, Expected cart) {
            String sku = sku();
            int quantity = quantity();
            update(store, key, "set " + quantity + " " + sku, old -> old.set(sku, quantity));
            cart.set(sku, quantity, steps.size());
        }

        private void addAll(Store<AddWinsCart> store, String key, Expected cart, Map<String, Integer> items) {
            update(store, key, "addAll " + items, old -> old.addAll(items));
            items.forEach(cart::add);
        }

        private void empty(Store<AddWinsCart> store, String key, Expected cart) {
            steps.add("empty");
            switch (random.nextInt(3)) {
                case 0 -> store.delete(key);
                case 1 -> store.update(key, old -> Optional.empty());
                default -> store.update(key, old -> Optional.of(AddWinsCart.EMPTY));
            }
            cart.clear();
        }

        private Map<String, Integer> checkOut(Store<AddWinsCart> store, String key, Expected cart) {
            steps.add("check out cart " + keys.indexOf(key));
            ReadResult<AddWinsCart> read = store.get(key);
            store.delete(key, read.context());
            cart.clear();
            return read(read).items();
        }

        /** Each of these calls would store a history that does not belong to the key. It must change nothing. */
        private void misuse(Store<AddWinsCart> store, String key, String otherKey) {
            ReadResult<AddWinsCart> read = store.get(key);
            AddWinsCart any = pick(List.of(read(read), read(store.get(otherKey)), AddWinsCart.EMPTY));
            int kind = random.nextInt(any.document().exists() ? 6 : 3);
            steps.add("misuse " + kind);
            try {
                switch (kind) {
                    case 0 -> store.put(key, any);
                    case 1 -> store.put(key, any, read.context());
                    case 2 -> store.putAll(Stream.of(Map.entry(key, any)));
                    case 3 -> store.update(key, old -> Optional.of(any));
                    case 4 -> store.update(key, old -> Optional.of(any.add("pen", 1)));
                    default ->
                        store.update(
                                key,
                                old -> Optional.of(AddWinsCart.RECONCILER.merge(old.orElse(AddWinsCart.EMPTY), any)));
                }
                fail("the call was not refused");
            } catch (IllegalArgumentException refused) {
                assertThat(refused).hasMessageContainingAll("update(", "addAll(");
            }
        }

        private void update(Store<AddWinsCart> store, String key, String step, UnaryOperator<AddWinsCart> change) {
            steps.add(step);
            Optional<AddWinsCart> written =
                    store.update(key, old -> Optional.of(change.apply(old.orElse(AddWinsCart.EMPTY))));
            wasCompacted |= written.orElseThrow().document().compactedMillis() > 0;
        }

        private AddWinsCart read(ReadResult<AddWinsCart> result) {
            return result.value().orElse(AddWinsCart.EMPTY);
        }

        void compare(Map<String, Expected> side, String node) {
            side.forEach((key, cart) -> {
                Map<String, Integer> items = read(store(node).get(key)).items();
                if (!items.equals(cart.items)) {
                    fail(key + " has " + items + " instead of " + cart.items);
                }
            });
        }

        private void fail(String reason) {
            if (!isWrong) {
                isWrong = true;
                wrong.add(reason + ", in " + keys + " after " + String.join(" ", steps));
            }
        }
    }
}

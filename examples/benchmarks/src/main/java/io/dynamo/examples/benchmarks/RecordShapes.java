package io.dynamo.examples.benchmarks;

import io.dynamo.json.Id;
import io.dynamo.json.Sum;
import io.dynamo.json.Whole;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The kinds of record that {@link RecordCost} times. */
final class RecordShapes {
    private static final Instant START = Instant.parse("2026-03-01T08:00:00Z");

    private RecordShapes() {}

    /**
     * A kind of record.
     *
     * @param elements the size of its collection; 1 if it has none
     * @param change a small change, which keeps that size. It gets a number that grows by 1 with each change of a key
     */
    record Shape<R extends Record>(String name, int elements, R initial, R value, BiFunction<R, Integer, R> change) {}

    record Counter(@Sum long count) {}

    record Profile(
            String name,
            String email,
            int age,
            long lastSeen,
            double rating,
            Instant joined,
            @Sum long logins) {}

    record Price(BigDecimal amount, String currency) {}

    record Line(String title, @Sum int quantity, Price price) {}

    record Cart(Map<String, Line> lines) {}

    record Followers(Set<String> names) {}

    record Event(Instant at, String kind, long amount) {}

    record Feed(List<Event> events) {}

    record Log(List<String> lines) {}

    record Task(@Id String id, String text, @Sum int votes) {}

    record Board(List<Task> tasks) {}

    /** An ordinary class. */
    public static final class Customer {
        public String name = "Alice";
        public int orders;
        public LocalDate since = LocalDate.of(2020, 1, 1);
        public List<String> notes = new ArrayList<>(List.of("prefers mail", "pays by invoice"));
    }

    record Account(@Whole @Nullable Customer customer) {}

    static List<Shape<?>> withoutCollections() {
        return List.of(
                new Shape<>("counter", 1, new Counter(0), new Counter(1), (old, n) -> new Counter(old.count + 1)),
                new Shape<>(
                        "profile",
                        1,
                        new Profile("", "", 0, 0, 0, START, 0),
                        new Profile("Alice", "alice@example.com", 30, 1_700_000_000_000L, 4.5, START.plusSeconds(7), 3),
                        (p, n) -> new Profile(p.name, p.email, p.age, p.lastSeen + 1, p.rating, p.joined, p.logins)),
                new Shape<>("bean", 1, new Account(null), new Account(new Customer()), (old, n) -> {
                    if (old.customer != null) {
                        old.customer.orders++;
                    }
                    return old;
                }));
    }

    static List<Shape<?>> withCollections(int size) {
        Map<String, Line> lines = new HashMap<>();
        IntStream.range(0, size)
                .forEach(i ->
                        lines.put("sku-" + i, new Line("Item " + i, 1, new Price(BigDecimal.valueOf(i, 2), "EUR"))));
        IntFunction<Event> event = i -> new Event(START.plusSeconds(61L * i), i % 3 == 0 ? "view" : "purchase", i);
        return List.of(
                new Shape<>("map of records", size, new Cart(Map.of()), new Cart(lines), (cart, n) -> {
                    cart.lines.computeIfPresent(
                            "sku-" + n % size, (sku, l) -> new Line(l.title, l.quantity + 1, l.price));
                    return cart;
                }),
                new Shape<>(
                        "set of strings",
                        size,
                        new Followers(Set.of()),
                        new Followers(new HashSet<>(list(size, i -> "user-" + i))),
                        (old, n) -> {
                            old.names.remove("user-" + n);
                            old.names.add("user-" + (size + n));
                            return old;
                        }),
                new Shape<>(
                        "list of strings",
                        size,
                        new Log(List.of()),
                        new Log(list(size, i -> "line " + i)),
                        (log, n) -> {
                            log.lines.remove(0);
                            log.lines.add("line " + (size + n));
                            return log;
                        }),
                new Shape<>("list of records", size, new Feed(List.of()), new Feed(list(size, event)), (feed, n) -> {
                    feed.events.remove(0);
                    feed.events.add(event.apply(size + n));
                    return feed;
                }),
                new Shape<>(
                        "list with @Id",
                        size,
                        new Board(List.of()),
                        new Board(list(size, i -> new Task("t" + i, "Task number " + i, 0))),
                        (board, n) -> {
                            Task task = board.tasks.get(n % size);
                            board.tasks.set(n % size, new Task(task.id, task.text, task.votes + 1));
                            return board;
                        }));
    }

    private static <T> List<T> list(int size, IntFunction<T> element) {
        return IntStream.range(0, size).mapToObj(element).toList();
    }
}

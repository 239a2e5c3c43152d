package io.dynamo.tests.sim;

import io.dynamo.testkit.internal.SeededRandom;
import io.dynamo.tests.check.ListChecker;
import io.dynamo.tests.check.ListChecker.Element;
import io.dynamo.tests.check.RecordChecker;
import io.dynamo.tests.check.RecordChecker.Customer;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** Changes one record at random, and shows each state to the checkers of its rules (RECORD) and of its lists (LIST). */
final class OrderChanges {

    /** Any update may insert this task, so that inserts with one id are concurrent. */
    private static final String SHARED = "shared";

    private static final List<String> SHELVES = List.of("left", "right");
    private static final int RATING = 5;

    final Set<String> violations = new LinkedHashSet<>();

    private final String name;
    private final RecordChecker rules;
    private final ListChecker tags;
    private final ListChecker tasks;

    OrderChanges(String name) {
        this.name = name;
        this.rules = new RecordChecker(what -> violations.add("RECORD " + name + ": " + what));
        this.tags = new ListChecker(false, what -> violations.add("LIST " + name + ": /tags " + what));
        this.tasks = new ListChecker(true, what -> violations.add("LIST " + name + ": /tasks " + what));
    }

    /** Applies the write with this number to all fields but the tags and tasks. */
    Order change(Order old, int number, long seed) {
        read(old);
        SeededRandom random = new SeededRandom(seed, "shelves/" + name + "/" + number);
        long mark = Application.amount(number);
        String shelf = SHELVES.get(random.below(SHELVES.size()));
        List<String> dropped = SHELVES.stream()
                .filter(other -> !other.equals(shelf) && random.happens(0.7))
                .toList();
        rules.changed(new RecordChecker.Update(mark, old.count(), shelf, dropped));

        Map<String, Set<Long>> shelves = new TreeMap<>();
        old.shelves().forEach((each, marks) -> shelves.put(each, new TreeSet<>(marks)));
        dropped.forEach(shelves::remove);
        shelves.computeIfAbsent(shelf, first -> new TreeSet<>()).add(mark);
        Set<Integer> items = new TreeSet<>(old.items());
        items.add(number);
        List<Integer> ratings = new ArrayList<>(old.ratings());
        ratings.add(RATING);
        Customer customer = new Customer(Order.CUSTOMER, mark);
        return new Order(
                items, old.count() + mark, old.balance() + mark, customer, shelves, ratings, old.tags(), old.tasks());
    }

    /** Also changes the tags and tasks. It inserts at least {@code insertsMin} elements into each of these lists. */
    Order changeWithLists(Order old, int number, int insertsMin, long seed) {
        SeededRandom random = new SeededRandom(seed, "lists/" + name + "/" + number);
        long mark = Application.amount(number);
        List<Element> newTasks = rearrange(old.tasks(), number, insertsMin, random);
        if (newTasks.stream().noneMatch(task -> task.id().equals(SHARED)) && random.happens(0.3)) {
            newTasks.add(random.below(newTasks.size() + 1), new Element(SHARED, number + 1, mark));
        }
        newTasks.replaceAll(task -> new Element(
                task.id(),
                random.happens(0.3) ? number + 1 : task.title(),
                random.happens(0.3) ? task.votes() | mark : task.votes()));
        List<String> newTags = rearrange(tagsOf(old), number, insertsMin, random).stream()
                .map(Element::id)
                .toList();
        Order next = change(old, number, seed).withLists(newTags, newTasks);
        tags.changed(mark, old.count(), tagsOf(old), tagsOf(next));
        tasks.changed(mark, old.count(), old.tasks(), next.tasks());
        return next;
    }

    private static List<Element> rearrange(List<Element> old, int number, int insertsMin, SeededRandom random) {
        List<Element> list = new ArrayList<>(old);
        double removedShare = random.happens(0.05) ? 1 : 0.1;
        list.removeIf(element -> !element.id().equals(SHARED) && random.happens(removedShare));
        // Updates prefer the last element and the first gap, so that concurrent ones conflict.
        if (list.size() > 2) {
            int from = random.happens(0.5) ? list.size() - 1 : random.below(list.size());
            int to = random.below(list.size());
            if (Math.abs(from - to) > 1) {
                list.add(to, list.remove(from));
            }
        }
        long mark = Application.amount(number);
        List<Element> run = IntStream.range(0, insertsMin + random.below(4) + (old.isEmpty() ? 5 : 0))
                .mapToObj(i -> new Element(number + "/" + i, number + 1, mark))
                .toList();
        int gap = random.happens(0.6) ? 1 : random.below(list.size() + 3);
        list.addAll(Math.min(gap, list.size()), run);
        return list;
    }

    void read(Order order) {
        if (!order.equals(Order.EMPTY)) {
            rules.read(
                    order.count(),
                    order.customer(),
                    order.shelves(),
                    order.ratings().size());
        }
        tags.read(order.count(), tagsOf(order));
        tasks.read(order.count(), order.tasks());
    }

    void readBack(int number, Order order) {
        tags.readBack(Application.amount(number), tagsOf(order));
        tasks.readBack(Application.amount(number), order.tasks());
    }

    private static List<Element> tagsOf(Order order) {
        return order.tags().stream().map(tag -> new Element(tag, 0, 0)).toList();
    }
}

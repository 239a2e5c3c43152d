package io.dynamo.tests.sim;

import io.dynamo.testkit.internal.SeededRandom;
import io.dynamo.tests.check.ListChecker;
import io.dynamo.tests.check.ListChecker.Element;
import io.dynamo.tests.sim.Application.Order;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/** Changes the two lists of one record at random, and shows each state to their checkers (LIST). */
final class OrderLists {

    /** Any update may insert this element, so that equal inserts are concurrent. */
    private static final String SHARED = "shared";

    final Set<String> violations = new LinkedHashSet<>();

    private final String name;
    private final ListChecker tags;
    private final ListChecker tasks;

    OrderLists(String name) {
        this.name = name;
        this.tags = new ListChecker(false, what -> violations.add("LIST " + name + ": /tags " + what));
        this.tasks = new ListChecker(true, what -> violations.add("LIST " + name + ": /tasks " + what));
    }

    /** Applies the write with this number. It inserts at least {@code insertsMin} elements into each list. */
    Order change(Order old, int number, int insertsMin, long seed) {
        SeededRandom random = new SeededRandom(seed, "lists/" + name + "/" + number);
        long mark = Application.amount(number);
        List<Element> newTasks = rearrange(old.tasks(), number, insertsMin, random);
        newTasks.replaceAll(task -> new Element(
                task.id(),
                random.happens(0.3) ? number + 1 : task.title(),
                random.happens(0.3) ? task.votes() | mark : task.votes()));
        List<String> newTags = rearrange(tagsOf(old), number, insertsMin, random).stream()
                .map(Element::id)
                .toList();
        Order next = old.with(number, newTags, newTasks);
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
        if (list.stream().noneMatch(element -> element.id().equals(SHARED)) && random.happens(0.3)) {
            list.add(random.below(list.size() + 1), new Element(SHARED, number + 1, mark));
        }
        return list;
    }

    void read(Order order) {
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

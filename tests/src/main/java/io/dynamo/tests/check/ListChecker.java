package io.dynamo.tests.check;

import io.dynamo.json.Id;
import io.dynamo.json.Sum;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Checks that a list is the merge of the updates that its record contains. It knows nothing of the stored form.
 *
 * <p>Each update also adds a bit of its own, its <em>mark</em>, to a sum in the same record. A read therefore shows which
 * updates it contains, and {@link CallChecker} judges whether they are the right ones. So no stale read, expiry or lost
 * disk excuses a wrong list.
 *
 * <p>An update may move one element, past at least two others; otherwise it would be ambiguous which one has moved. It must
 * not remove an element that several updates insert, and only a list with ids may have such an element.
 *
 * <p>A read can contain an update that has lost to a delete, if a call that has missed the delete has created the
 * record. The inserts of that update must be there. Its changes of deleted elements may be, because any write can erase them.
 */
public final class ListChecker {

    private final boolean hasIds;

    private final Consumer<String> violated;
    private final Map<Long, Update> updates = new TreeMap<>();
    private final Set<List<Placement>> orders = new LinkedHashSet<>();

    /** An element. In a list without ids, {@code id} is its value and the other fields are 0. A vote is a mark. */
    public record Element(@Id String id, int title, @Sum long votes) {}

    /** An element with the latest updates that have inserted or moved it. They determine its position. */
    private record Placement(String id, List<Update> updates) {}

    public ListChecker(boolean hasIds, Consumer<String> violated) {
        this.hasIds = hasIds;

        this.violated = violated;
    }

    /** Records a run of an update's function, which has found the marks {@code seen}. It replaces any earlier run. */
    public void changed(long mark, long seen, List<Element> before, List<Element> after) {
        read(seen, before);
        updates.put(mark, new Update(mark, seen, before, after));
        orders.add(new Read(seen | mark, after).placements());
    }

    /** Checks that an update returns exactly what it has written. */
    public void readBack(long mark, List<Element> list) {
        List<Element> written = Objects.requireNonNull(updates.get(mark)).after;
        if (!list.equals(written)) {
            violated.accept("is read back as " + list + " instead of " + written);
        }
    }

    /** Checks the list of a record that has the given marks. */
    public void read(long marks, List<Element> list) {
        new Read(marks, list).check();
    }

    private static List<String> ids(List<Element> list) {
        return list.stream().map(Element::id).toList();
    }

    /** One run of an update's function, with the ids of the elements that it has changed. */
    private static final class Update {
        final long mark;
        final long seen;
        final List<Element> after;
        final Set<String> inserted = new TreeSet<>();
        final Set<String> removed = new TreeSet<>();
        final Set<String> moved = new TreeSet<>();
        final Set<String> voted = new TreeSet<>();
        final Map<String, Integer> titles = new LinkedHashMap<>();

        Update(long mark, long seen, List<Element> before, List<Element> after) {
            this.mark = mark;
            this.seen = seen;
            this.after = after;
            List<String> from =
                    ids(before).stream().filter(ids(after)::contains).toList();
            List<String> to = ids(after).stream().filter(from::contains).toList();
            ids(before).stream().filter(id -> !to.contains(id)).forEach(removed::add);
            to.stream()
                    .filter(id -> Math.abs(from.indexOf(id) - to.indexOf(id)) > 1)
                    .forEach(moved::add);
            for (Element element : after) {
                int index = ids(before).indexOf(element.id);
                if (index < 0) {
                    inserted.add(element.id);
                }
                if (index < 0 || before.get(index).title != element.title) {
                    titles.put(element.id, element.title);
                }
                if ((element.votes & mark) != 0) {
                    voted.add(element.id);
                }
            }
        }

        boolean hasSeen(Update other) {
            return (seen & other.mark) != 0;
        }

        boolean places(String id) {
            return inserted.contains(id) || moved.contains(id);
        }

        @Override
        public String toString() {
            return "update " + mark + " after " + seen + ": " + ids(after);
        }
    }

    /** One state of the list, with the updates that it must reflect. */
    private final class Read {
        private final List<Update> contained;
        private final List<Element> list;

        Read(long marks, List<Element> list) {
            this.contained = updates.values().stream()
                    .filter(update -> (marks & update.mark) != 0)
                    .toList();
            this.list = list;
        }

        void check() {
            Set<String> shown = new TreeSet<>();
            for (Element element : list) {
                if (!shown.add(element.id)) {
                    report("repeats " + element.id);
                } else if (isRequired(element.id)
                        || (!hasIds && !placing(element.id).isEmpty())) {
                    checkFields(element);
                } else {
                    report("shows the removed or unwritten " + element);
                }
            }
            contained.stream()
                    .flatMap(update -> ids(update.after).stream())
                    .distinct()
                    .filter(id -> !shown.contains(id) && isRequired(id))
                    .forEach(id -> report("lacks " + id));
            List<Placement> order = placements();
            if (shown.size() == list.size() && orders.add(order)) {
                checkOrder(order);
                contained.forEach(update -> checkRuns(order, update));
            }
        }

        /** With an id, a removal or delete wins over a concurrent move. Without one, a move is another insert. */
        private boolean isRequired(String id) {
            return !select(update -> update.inserted.contains(id)).isEmpty()
                    && (hasIds ? removals(id).isEmpty() : !placing(id).isEmpty());
        }

        /** Returns whether an update has changed an element that was deleted. */
        private boolean isLate(Update update, String id) {
            return select(insert -> insert.inserted.contains(id) && (insert == update || update.hasSeen(insert)))
                    .isEmpty();
        }

        private List<Update> placing(String id) {
            return latest(id, update -> update.places(id));
        }

        private void checkFields(Element element) {
            String id = element.id;
            long certain = votes(update -> update.voted.contains(id) && !isLate(update, id));
            long late = votes(update -> update.voted.contains(id) && isLate(update, id));
            if ((element.votes & ~late) != certain) {
                report("miscounts " + element + ", which has the votes " + certain);
            }
            List<Integer> titles = latest(id, update -> update.titles.containsKey(id)).stream()
                    .map(update -> update.titles.getOrDefault(id, 0))
                    .toList();
            if (titles.isEmpty() ? element.title != 0 : !titles.contains(element.title)) {
                report("misnames " + element + ", whose latest titles are " + titles);
            }
        }

        private long votes(Predicate<Update> hasVoted) {
            return select(hasVoted).stream().mapToLong(update -> update.mark).sum();
        }

        List<Placement> placements() {
            return ids(list).stream()
                    .filter(id -> isRequired(id) && placing(id).stream().noneMatch(update -> isLate(update, id)))
                    .map(id -> new Placement(id, placing(id)))
                    .toList();
        }

        /** Two elements have the same order for every writer and reader, until one of them is moved. */
        private void checkOrder(List<Placement> order) {
            orders.stream()
                    .map(other -> other.stream().filter(order::contains).toList())
                    .filter(common -> !common.equals(
                            order.stream().filter(common::contains).toList()))
                    .findFirst()
                    .ifPresent(common -> report(
                            "reorders " + common.stream().map(Placement::id).toList()));
        }

        /** Only a later update can put an element between neighbours that were inserted together. */
        private void checkRuns(List<Placement> order, Update update) {
            int previous = -1;
            for (String id : ids(update.after)) {
                int index = update.inserted.contains(id) ? order.indexOf(new Placement(id, List.of(update))) : -1;
                for (int i = previous + 1; previous >= 0 && i < index; i++) {
                    if (order.get(i).updates.stream().noneMatch(other -> other.hasSeen(update))) {
                        report("interleaves " + order.get(i).id + " with the inserts of update " + update.mark);
                    }
                }
                previous = index;
            }
        }

        /** Returns the writes of one part of an element that were neither overwritten nor removed. */
        private List<Update> latest(String id, Predicate<Update> writesPart) {
            List<Update> writes = select(writesPart);
            return unseenBy(removals(id), unseenBy(writes, writes));
        }

        private List<Update> removals(String id) {
            return select(update -> update.removed.contains(id));
        }

        private List<Update> select(Predicate<Update> condition) {
            return contained.stream().filter(condition).toList();
        }

        private void report(String what) {
            violated.accept(what + "; found " + ids(list) + " as the merge of " + contained);
        }
    }

    private static List<Update> unseenBy(List<Update> others, List<Update> writes) {
        List<Update> unseen = new ArrayList<>(writes);
        others.forEach(other -> unseen.removeIf(other::hasSeen));
        return unseen;
    }
}

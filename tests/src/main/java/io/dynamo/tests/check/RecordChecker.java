package io.dynamo.tests.check;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Checks the three rules of records against the updates that a record contains, which it knows by their marks as {@link
 * ListChecker} does.
 *
 * <ol>
 *   <li>A record is gone or intact: it has the customer's name, which only the call that creates it writes.
 *   <li>A collection keeps concurrent additions: a mark stays on its shelf until an update that has seen it drops the
 *       shelf.
 *   <li>Each insert of an update counts: all of them append an equal rating.
 * </ol>
 */
public final class RecordChecker {

    private final Consumer<String> violated;
    private final Map<Long, Update> updates = new TreeMap<>();

    /** A nested record that cannot be read without its name. Each update sets {@code editor} to its mark. */
    public record Customer(String name, long editor) {
        public Customer {
            Objects.requireNonNull(name, "name");
        }
    }

    /**
     * One run of an update's function.
     *
     * @param seen the marks that it has found
     * @param shelf the entry of the map to which it adds its mark
     * @param dropped the entries that it removes
     */
    public record Update(long mark, long seen, String shelf, List<String> dropped) {}

    public RecordChecker(Consumer<String> violated) {
        this.violated = violated;
    }

    /** Records a run of an update's function. It replaces any earlier run. */
    public void changed(Update update) {
        updates.put(update.mark, update);
    }

    /** Checks an existing record that has the given marks. */
    public void read(long marks, @Nullable Customer customer, Map<String, Set<Long>> shelves, int ratings) {
        List<Update> contained = updates.values().stream()
                .filter(update -> (marks & update.mark) != 0)
                .toList();
        Map<String, Set<Long>> expected = new TreeMap<>();
        Set<Long> editors = new TreeSet<>();
        for (Update update : contained) {
            List<Update> later = contained.stream()
                    .filter(other -> (other.seen & update.mark) != 0)
                    .toList();
            if (later.stream().noneMatch(other -> other.dropped.contains(update.shelf))) {
                expected.computeIfAbsent(update.shelf, first -> new TreeSet<>()).add(update.mark);
            }
            if (later.isEmpty()) {
                editors.add(update.mark);
            }
        }
        if (customer == null || (editors.isEmpty() ? customer.editor != 0 : !editors.contains(customer.editor))) {
            violated.accept("customer is " + customer + " as the merge of " + contained);
        }
        if (!shelves.equals(expected)) {
            violated.accept("shelves are " + new TreeMap<>(shelves) + " as the merge of " + contained);
        }
        if (ratings != contained.size()) {
            violated.accept("ratings are " + ratings + " as the merge of " + contained);
        }
    }
}

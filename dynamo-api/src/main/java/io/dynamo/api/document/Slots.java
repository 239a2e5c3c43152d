package io.dynamo.api.document;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Holds the slots of a document, sorted by path. A {@link Slot} is the content of one path, such as {@code /a/b}. Empty
 * slots are left out, so that equal states have the same representation.
 *
 * <p>The slots that were read stay encoded, and only those that have changed since are objects. So an update of a large
 * document decodes just the slots that it touches.
 */
final class Slots {
    private static final SlotTable NO_SLOTS = new SlotTable(new byte[0], 0, List.of());

    SlotTable encoded = NO_SLOTS;

    /** The slots that replace encoded ones, or add to them. An empty one is a removal. */
    final Map<String, Slot> changes = new LinkedHashMap<>();
    /** The paths of the changes, in order. Most updates never need them, so this is null until {@link #below} does. */
    private volatile @Nullable NavigableSet<String> changedPaths;

    Slot get(String path) {
        Slot changed = changes.get(path);
        if (changed != null) {
            return changed;
        }
        int index = encoded.search(path);
        return index < 0 ? Slot.empty(path) : encoded.slot(index);
    }

    void put(Slot slot) {
        NavigableSet<String> paths = changedPaths;
        if (changes.put(slot.path(), slot) == null && paths != null) {
            paths.add(slot.path());
        }
    }

    List<Slot> sortedChanges() {
        List<Slot> sorted = new ArrayList<>(changes.values());
        sorted.sort(Slot.ORDER);
        return sorted;
    }

    /** Returns a new list of all slots. */
    List<Slot> all() {
        return decode(0, encoded.size, sortedChanges());
    }

    /** Returns a new list of the slots that have shares, in any order. */
    List<Slot> withShares() {
        List<Slot> found = new ArrayList<>(0);
        for (Slot slot : encoded.decoded) {
            if (!slot.shares().isEmpty() && !changes.containsKey(slot.path())) {
                found.add(slot);
            }
        }
        for (Slot slot : changes.values()) {
            if (!slot.shares().isEmpty()) {
                found.add(slot);
            }
        }
        return found;
    }

    /** Returns a new list of the slots below a path. */
    List<Slot> below(String path) {
        String from = path + '/';
        String to = path + '0'; // '0' is the character after '/'
        NavigableSet<String> paths = changedPaths;
        if (paths == null) {
            paths = new TreeSet<>(changes.keySet());
            changedPaths = paths;
        }
        List<Slot> changed = new ArrayList<>();
        paths.subSet(from, to).forEach(each -> changed.add(get(each)));
        return decode(firstFrom(from), firstFrom(to), changed);
    }

    private int firstFrom(String path) {
        int index = encoded.search(path);
        return index < 0 ? ~index : index;
    }

    private List<Slot> decode(int from, int to, List<Slot> changed) {
        List<Slot> slots = new ArrayList<>(to - from + changed.size());
        visit(from, to, changed, index -> slots.add(encoded.slot(index)), slots::add);
        return slots;
    }

    /**
     * Visits a range of the encoded slots together with the sorted changes in that range, in the order of their paths.
     */
    void visit(int from, int to, List<Slot> changed, IntConsumer onEncoded, Consumer<Slot> onChanged) {
        int next = from;
        for (Slot slot : changed) {
            int index = encoded.search(slot.path());
            while (next < (index < 0 ? ~index : index)) {
                onEncoded.accept(next++);
            }
            next += index < 0 ? 0 : 1;
            if (!slot.isEmpty()) {
                onChanged.accept(slot);
            }
        }
        while (next < to) {
            onEncoded.accept(next++);
        }
    }
}

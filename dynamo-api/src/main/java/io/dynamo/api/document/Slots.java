package io.dynamo.api.document;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Holds the slots of a document, sorted by path. A {@link Slot} is the content of one path, such as {@code /a/b}. Empty
 * slots are left out, so that equal states have the same representation.
 *
 * <p>The slots are kept in short sorted arrays, called pages. An update copies and reads all slots several times, which
 * is much faster with arrays than with a search tree. Paging keeps an insert or a removal from shifting all slots.
 */
final class Slots {
    static final int PAGE_SIZE = 128;

    /** The lengths, counts and references that {@link TreeCodec} writes for a slot take at least this many bytes. */
    private static final int OVERHEAD_BYTES_MIN = 7;

    /** The pages by the lowest path that they may hold. Only the first one can be empty. */
    private final NavigableMap<String, List<Slot>> pages = new TreeMap<>(Map.of("", new ArrayList<>()));

    private long addedBytes;

    /** Fills a new instance with slots that are sorted and not empty. */
    void fill(List<Slot> sorted) {
        for (int from = 0; from < sorted.size(); from += PAGE_SIZE) {
            List<Slot> page = new ArrayList<>(sorted.subList(from, Math.min(sorted.size(), from + PAGE_SIZE)));
            pages.put(from == 0 ? "" : page.get(0).path(), page);
        }
    }

    Slot get(String path) {
        List<Slot> page = pages.floorEntry(path).getValue();
        int index = indexOf(page, path);
        return isAt(page, index, path) ? page.get(index) : Slot.empty(path);
    }

    void put(Slot slot) {
        Map.Entry<String, List<Slot>> entry = pages.floorEntry(slot.path());
        List<Slot> page = entry.getValue();
        int index = indexOf(page, slot.path());
        if (isAt(page, index, slot.path())) {
            addedBytes -= bytesMin(page.remove(index));
        }
        if (!slot.isEmpty()) {
            page.add(index, slot);
            addedBytes += bytesMin(slot);
        }
        if (page.size() == 2 * PAGE_SIZE) {
            List<Slot> upperHalf = page.subList(PAGE_SIZE, page.size());
            pages.put(upperHalf.get(0).path(), new ArrayList<>(upperHalf));
            upperHalf.clear();
        } else if (page.isEmpty() && !entry.getKey().isEmpty()) {
            pages.remove(entry.getKey());
        }
    }

    /** Returns a new list of all slots. */
    List<Slot> all() {
        List<Slot> all = new ArrayList<>();
        pages.values().forEach(all::addAll);
        return all;
    }

    /** Returns a new list of the slots below a path. */
    List<Slot> below(String path) {
        String from = path + '/';
        String to = path + '0'; // '0' is the character after '/'
        List<Slot> below = new ArrayList<>();
        for (List<Slot> page : pages.subMap(pages.floorKey(from), to).values()) {
            below.addAll(page.subList(indexOf(page, from), indexOf(page, to)));
        }
        return below;
    }

    /** Returns the index of each slot's parent in a sorted list; -1 if the list lacks it. */
    static int[] parentIndexes(List<Slot> sorted) {
        int[] parents = new int[sorted.size()];
        for (int i = 0; i < parents.length; i++) {
            Slot child = sorted.get(i);
            // The parent is usually the previous slot or an ancestor of it, but not in "/a", "/a-b", "/a/b".
            int parent = i - 1;
            while (parent >= 0 && !sorted.get(parent).isParentOf(child)) {
                parent = parents[parent];
            }
            if (parent < 0 && i > 0) {
                int index = indexOf(sorted, Tree.parent(child.path()));
                parent = sorted.get(index).isParentOf(child) ? index : -1;
            }
            parents[i] = parent;
        }
        return parents;
    }

    /** Returns the index of the first slot whose path is not before the given one. */
    private static int indexOf(List<Slot> sorted, String path) {
        int low = 0;
        for (int high = sorted.size(); low < high; ) {
            int middle = (low + high) >>> 1;
            if (sorted.get(middle).path().compareTo(path) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Returns roughly by how much {@link #put} has grown the encoded slots. */
    long addedBytes() {
        return addedBytes;
    }

    private static long bytesMin(Slot slot) {
        String value = slot.value();
        return (long) OVERHEAD_BYTES_MIN + slot.path().length() + (value == null ? 0 : value.length());
    }

    private static boolean isAt(List<Slot> page, int index, String path) {
        return index < page.size() && page.get(index).path().equals(path);
    }
}

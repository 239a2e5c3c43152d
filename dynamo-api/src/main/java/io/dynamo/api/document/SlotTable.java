package io.dynamo.api.document;

import io.dynamo.api.document.Document.Dot;
import io.dynamo.api.document.Slot.Cell;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Holds the slots of a document as they are encoded, with a table of their offsets. A slot is addressed by its index,
 * in the order of the paths. Readers can copy names and values from the bytes, without decoding them.
 *
 * <p>A slot is <em>visible</em> if it has a value or a sum other than 0, and all its ancestors have a value. The
 * visible children of a slot are linked in the order of their names. The table is immutable once {@link SlotIndexer}
 * has built it.
 *
 * <p><b>Internal:</b> only the modules of this library use it, and any release may change it.
 *
 * @hidden
 */
public final class SlotTable {
    /** Stands for no slot. */
    public static final int NONE = -1;

    // The columns. VALUE is NONE without a value. DOT is an index into dots, or the complement of one into decoded.
    static final int PATH = 0;
    static final int NAME = 1;
    static final int PATH_END = 2;
    static final int VALUE = 3;
    static final int VALUE_END = 4;
    static final int DOT = 5;
    static final int FIRST_CHILD = 6;
    static final int NEXT_SIBLING = 7;
    private static final int COLUMNS = 8;

    final int size;
    final List<Dot> dots;
    /** By slot: the rank of its only cell, or the sum of a decoded slot. */
    final long[] numbers;
    /** The slots with a sum, or without exactly one cell. All others exist only as bytes. */
    final List<Slot> decoded = new ArrayList<>(0);

    final List<Slot> orphans = new ArrayList<>(0);
    final BitSet invisible = new BitSet(0);
    /** The slots whose name has an escape. */
    final BitSet escaped = new BitSet(0);

    private final byte[] bytes;
    private final int[] cells;

    SlotTable(byte[] bytes, int size, List<Dot> dots) {
        this.bytes = bytes;
        this.size = size;
        this.dots = dots;
        this.cells = new int[size * COLUMNS];
        this.numbers = new long[size];
    }

    int get(int slot, int column) {
        return cells[slot * COLUMNS + column];
    }

    void set(int slot, int column, int number) {
        cells[slot * COLUMNS + column] = number;
    }

    /** Returns the index of a path; or, if it has no slot, the complement of the index of the next path. */
    int search(String path) {
        if (size == 0) {
            return ~0;
        }
        byte[] key = path.getBytes(StandardCharsets.UTF_8);
        return search(key, 0, key.length, size);
    }

    /** Searches the slots before the index {@code end}. */
    int search(byte[] key, int from, int to, int end) {
        int low = 0;
        for (int high = end; low < high; ) {
            int middle = (low + high) >>> 1;
            int start = get(middle, PATH);
            int common = Arrays.mismatch(bytes, start, get(middle, PATH_END), key, from, to);
            if (common < 0) {
                return middle;
            } else if (order(bytes, start + common, get(middle, PATH_END)) < order(key, from + common, to)) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return ~low;
    }

    /**
     * Ranks a byte of UTF-8 as {@link String#compareTo} does, in which U+E000 to U+FFFF follow all other characters.
     */
    static int order(byte[] text, int index, int end) {
        int next = index == end ? -1 : text[index] & 0xff;
        return next == 0xee || next == 0xef ? next + 0x20 : next;
    }

    Slot slot(int slot) {
        int dot = get(slot, DOT);
        if (dot < 0) {
            return decoded.get(~dot);
        }
        Cell cell = new Cell(dots.get(dot), numbers[slot], Objects.requireNonNull(value(slot)));
        return new Slot(path(slot), List.of(cell), 0, List.of());
    }

    /** Copies a visible slot and everything below it. */
    Node node(int slot) {
        List<Node> children = new ArrayList<>(0);
        for (int child = firstChild(slot); child != NONE; child = nextSibling(child)) {
            children.add(node(child));
        }
        String path = path(slot);
        return new Node(path, name(slot), path.isEmpty() ? Document.BRANCH : value(slot), sum(slot), children);
    }

    /** {@return the encoded document, to which all offsets refer} It must not be modified. */
    public byte[] bytes() {
        return bytes;
    }

    /** {@return the visible slot at a path, or {@link #NONE}} */
    public int find(String path) {
        int slot = path.isEmpty() && size > 0 && get(0, PATH) == get(0, PATH_END) ? 0 : search(path);
        return slot < 0 || invisible.get(slot) ? NONE : slot;
    }

    /** {@return all values at a path} They include those that lose to a concurrent one, and that a merge may uncover. */
    public List<String> allValues(String path) {
        int slot = search(path);
        return slot < 0
                ? List.of()
                : slot(slot).cells().stream().map(Cell::value).toList();
    }

    /** {@return whether anything was added to the sum at a path, even if the total is 0} */
    public boolean hasIncrements(String path) {
        int slot = search(path);
        return slot >= 0 && (slot(slot).base() != 0 || !slot(slot).shares().isEmpty());
    }

    /** {@return the names of all children of a path, visible or not} */
    public List<String> allChildNames(String path) {
        String prefix = path + "/";
        List<String> names = new ArrayList<>();
        int first = search(prefix);
        for (int slot = first < 0 ? ~first : first; slot < size && path(slot).startsWith(prefix); slot++) {
            if (path(slot).indexOf('/', prefix.length()) < 0) {
                names.add(name(slot));
            }
        }
        return names;
    }

    /** {@return the first visible child, or {@link #NONE}} */
    public int firstChild(int slot) {
        return get(slot, FIRST_CHILD);
    }

    /** {@return the next visible child of the same parent, or {@link #NONE}} */
    public int nextSibling(int slot) {
        return get(slot, NEXT_SIBLING);
    }

    /** {@return the path, decoded} */
    public String path(int slot) {
        return text(get(slot, PATH), get(slot, PATH_END));
    }

    /** {@return the last part of the path, without its escapes} */
    public String name(int slot) {
        String name = text(nameStart(slot), nameEnd(slot));
        return isEscaped(slot) ? Tree.unescape(name) : name;
    }

    /** {@return whether the bytes of a name have an escape, and so differ from the name} */
    public boolean isEscaped(int slot) {
        return escaped.get(slot);
    }

    /** {@return the offset of the name} */
    public int nameStart(int slot) {
        return get(slot, NAME);
    }

    /** {@return the offset after the name} */
    public int nameEnd(int slot) {
        return get(slot, PATH_END);
    }

    /** {@return the value, decoded; null if there is none} */
    public @Nullable String value(int slot) {
        return valueStart(slot) == NONE ? null : text(valueStart(slot), valueEnd(slot));
    }

    /** {@return the offset of the value; {@link #NONE} if there is none} */
    public int valueStart(int slot) {
        return get(slot, VALUE);
    }

    /** {@return the offset after the value; {@link #NONE} if there is none} */
    public int valueEnd(int slot) {
        return get(slot, VALUE_END);
    }

    /** {@return the total of the increments} */
    public long sum(int slot) {
        return get(slot, DOT) < 0 ? numbers[slot] : 0;
    }

    private String text(int from, int to) {
        return new String(bytes, from, to - from, StandardCharsets.UTF_8);
    }
}

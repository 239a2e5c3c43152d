package io.dynamo.api.document;

import static io.dynamo.api.document.SlotTable.DOT;
import static io.dynamo.api.document.SlotTable.FIRST_CHILD;
import static io.dynamo.api.document.SlotTable.NAME;
import static io.dynamo.api.document.SlotTable.NEXT_SIBLING;
import static io.dynamo.api.document.SlotTable.NONE;
import static io.dynamo.api.document.SlotTable.PATH;
import static io.dynamo.api.document.SlotTable.PATH_END;
import static io.dynamo.api.document.SlotTable.VALUE;
import static io.dynamo.api.document.SlotTable.VALUE_END;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Fills a {@link SlotTable} while a document is decoded: it validates each path, finds its parent, and links the
 * children.
 */
final class SlotIndexer {
    private static final String NOT_A_PATH = "a path is not a JSON Pointer";

    private final SlotTable table;
    private final byte[] bytes;
    private final int[] parents;
    private final byte[] depths;
    private int slot = NONE;

    SlotIndexer(SlotTable table) {
        this.table = table;
        this.bytes = table.bytes();
        this.parents = new int[table.size];
        this.depths = new byte[table.size];
    }

    /** Begins the next slot. Returns what is wrong with its path; null if it is valid. */
    @Nullable
    String addPath(int from, int to) {
        int parent = slot++;
        int common = 0;
        if (parent != NONE) {
            int start = table.get(parent, PATH);
            int end = table.get(parent, PATH_END);
            common = Arrays.mismatch(bytes, start, end, bytes, from, to);
            if (common < 0 || SlotTable.order(bytes, start + common, end) > SlotTable.order(bytes, from + common, to)) {
                return "entries are out of order";
            }
        }
        // The parent is usually the previous slot or an ancestor of it, but not in "/a", "/a-b", "/a/b".
        while (parent != NONE && (length(parent) > common || bytes[from + length(parent)] != '/')) {
            parent = parents[parent];
        }
        table.set(slot, PATH, from);
        table.set(slot, PATH_END, to);
        table.set(slot, FIRST_CHILD, NONE);
        table.set(slot, NEXT_SIBLING, NONE);
        parents[slot] = parent;
        int rest = parent == NONE ? from : from + length(parent);
        int depth = parent == NONE ? 0 : depths[parent];
        if (parent != NONE && depth < Tree.DEPTH_MAX && AsciiScan.isPlain(bytes, rest + 1, to, '/', '~')) {
            table.set(slot, NAME, rest + 1);
            depths[slot] = (byte) (depth + 1);
            return null;
        }
        return addNames(rest, depth);
    }

    /** Validates the names that follow a known ancestor, which has the given depth. */
    private @Nullable String addNames(int from, int ancestorDepth) {
        int to = table.get(slot, PATH_END);
        if (!TreeDecoder.isUtf8(bytes, from, to)) {
            return "a text is not valid UTF-8";
        }
        int name = from;
        int depth = ancestorDepth;
        for (int i = from; i < to; i++) {
            if (bytes[i] == '/') {
                name = i + 1;
                depth++;
                table.escaped.clear(slot);
            } else if (bytes[i] == '~') {
                if (i + 1 == to || (bytes[i + 1] != '0' && bytes[i + 1] != '1')) {
                    return NOT_A_PATH;
                }
                table.escaped.set(slot);
            }
        }
        if ((from < to && bytes[from] != '/') || depth > Tree.DEPTH_MAX) {
            return NOT_A_PATH;
        }
        if (depth > 0 && (parents[slot] == NONE || depth > ancestorDepth + 1)) {
            parents[slot] = Math.max(NONE, table.search(bytes, table.get(slot, PATH), name - 1, slot));
        }
        table.set(slot, NAME, name);
        depths[slot] = (byte) depth;
        return null;
    }

    private int length(int index) {
        return table.get(index, PATH_END) - table.get(index, PATH);
    }

    /** Sets the offsets of the current slot's value. */
    void setValue(int from, int to) {
        table.set(slot, VALUE, from);
        table.set(slot, VALUE_END, to);
    }

    /** Ends a slot that has one cell, and no sum. */
    void endPlain(int dotIndex, long rank) {
        table.set(slot, DOT, dotIndex);
        table.numbers[slot] = rank;
    }

    void endDecoded(Slot decoded) {
        table.set(slot, DOT, ~table.decoded.size());
        table.decoded.add(decoded);
    }

    /** Computes the sums, finds the orphans, and links the visible slots. */
    void finish(ToLongFunction<Slot> sum) {
        for (int i = 0; i < table.size; i++) {
            if (table.get(i, DOT) < 0) {
                table.numbers[i] = sum.applyAsLong(table.slot(i));
            }
            int parent = parents[i];
            boolean isOrphan = depths[i] > 0
                    && (parent == NONE || table.valueStart(parent) == NONE || table.invisible.get(parent));
            if (isOrphan || (table.valueStart(i) == NONE && table.sum(i) == 0)) {
                table.invisible.set(i);
            }
            if (isOrphan && !table.path(i).equals(LastCall.PATH)) {
                table.orphans.add(table.slot(i));
            }
        }
        BitSet unsorted = new BitSet(0);
        for (int i = table.size - 1; i >= 0; i--) {
            if (parents[i] != NONE && !table.invisible.get(i)) {
                prepend(parents[i], i);
                if (table.isEscaped(i)) {
                    unsorted.set(parents[i]);
                }
            }
        }
        for (int parent = unsorted.nextSetBit(0); parent >= 0; parent = unsorted.nextSetBit(parent + 1)) {
            sortChildren(parent);
        }
    }

    private void prepend(int parent, int child) {
        table.set(child, NEXT_SIBLING, table.firstChild(parent));
        table.set(parent, FIRST_CHILD, child);
    }

    /** Escapes sort differently from the characters that they stand for. */
    private void sortChildren(int parent) {
        List<Map.Entry<String, Integer>> byName = new ArrayList<>();
        for (int child = table.firstChild(parent); child != NONE; child = table.nextSibling(child)) {
            byName.add(Map.entry(table.name(child), child));
        }
        byName.sort(Map.Entry.<String, Integer>comparingByKey().reversed());
        table.set(parent, FIRST_CHILD, NONE);
        byName.forEach(child -> prepend(parent, child.getValue()));
    }
}

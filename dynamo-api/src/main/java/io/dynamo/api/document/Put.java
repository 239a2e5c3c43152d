package io.dynamo.api.document;

import io.dynamo.api.document.Document.Dot;
import io.dynamo.api.document.Slot.Cell;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Lets a put of a whole record decide the paths that it has, against concurrent changes that are earlier (ADR 0070).
 *
 * <p>A put writes only what differs, so that a later removal still removes the rest. The reader therefore undoes the
 * earlier changes in each sibling that has not seen the put: it restores the cells that the put has kept, and ranks the
 * sibling's own cells below them. Those are not dropped, because a removal may have seen only the put's cell, and must
 * not leave a record without the field.
 *
 * <p>The put's {@link LastCall} cell lists the writers whose cells it has kept. That distinguishes them from the cells
 * that were merged into its document afterwards.
 */
final class Put {
    /** A cell that has lost to a put ranks below every default, and the later that put is, the lower. */
    private static final long DEMOTION = 1L << 60;

    private static final int RADIX = 36;
    private static final int ACTOR_SHIFT = 34;
    private static final Predicate<String> IS_INTEGER =
            Pattern.compile("-?\\d{1,20}").asMatchPredicate();

    private final Cell call;
    private final Tree tree;
    private final TreeMap<String, Long> seenCounters = new TreeMap<>();

    /** The tree is a sibling that holds the put's cell. */
    Put(Cell call, Tree tree) {
        this.call = call;
        this.tree = tree;
        for (String writer : LastCall.details(call).split(" ", -1)) {
            int colon = writer.indexOf(':');
            if (colon >= 0) {
                seenCounters.put(writer.substring(0, colon), Long.parseLong(writer.substring(colon + 1), RADIX));
            }
        }
    }

    /** Lists the other writers that have cells in the tree which a put has read, each with its last counter. */
    static String writers(Tree before, Dot put) {
        SlotTable table = before.table();
        BitSet used = new BitSet();
        for (int slot = 0; slot < table.size; slot++) {
            if (table.get(slot, SlotTable.DOT) >= 0) {
                used.set(table.get(slot, SlotTable.DOT));
            }
        }
        Set<Long> actors = new TreeSet<>();
        used.stream().forEach(index -> actors.add(table.dots.get(index).actor()));
        for (Slot slot : table.decoded) {
            slot.cells().forEach(cell -> actors.add(cell.dot().actor()));
        }
        StringBuilder text = new StringBuilder();
        for (long actor : actors) {
            if (actor != put.actor() && before.context.containsKey(actor)) {
                String counter = Long.toString(before.lastDot(actor).counter(), RADIX);
                text.append(name(actor)).append(':').append(counter).append(' ');
            }
        }
        return text.toString();
    }

    private static String name(long actor) {
        return Long.toString((actor * Deduction.FIBONACCI) >>> ACTOR_SHIFT, RADIX);
    }

    /** Returns the value of a slot plus its sum; null if it has neither, or if the value is not a whole number. */
    static @Nullable String total(Tree tree, Slot slot) {
        String value = slot.value();
        long sum = tree.sum(slot);
        if (value == null) {
            return sum == 0 ? null : Long.toString(sum);
        }
        return IS_INTEGER.test(value)
                ? new BigInteger(value).add(BigInteger.valueOf(sum)).toString()
                : null;
    }

    /** Undoes the earlier changes of a sibling at the given paths. {@code result} begins as a copy of the sibling. */
    void overrule(Tree sibling, Tree result, Predicate<String> isDecided) {
        RemovalTimes removals = RemovalTimes.of(sibling);
        boolean hasLaterRemoval = removals.latest() >= call.rank();
        for (Slot slot : tree.slots.below("")) {
            String path = slot.path();
            if (path.equals(LastCall.PATH)
                    || !isDecided.test(path)
                    || (hasLaterRemoval && removals.upperBound(path) >= call.rank())) {
                continue;
            }
            if (!sibling.isPresent(path)) {
                restoreLaterEdits(slot, sibling, result);
            }
            if (slot.cells().stream().anyMatch(this::has)) {
                if (!result.slots.get(path).cells().equals(slot.cells())) {
                    restore(slot, sibling, result);
                }
                undoMove(path, result);
            }
        }
    }

    /** The sibling may have dropped a later edit with its record. That edit has replaced the put's cell. */
    private void restoreLaterEdits(Slot slot, Tree sibling, Tree result) {
        for (Cell cell : slot.cells()) {
            if (cell.rank() > call.rank() && sibling.hasSeen(cell.dot())) {
                result.slots.put(result.slots.get(slot.path()).plus(cell));
            }
        }
    }

    /** Drops from {@code result} the sums that a put has only restated as values, if a sibling has removed them later. */
    static void yieldToRemovals(Tree tree, Tree sibling, Tree result) {
        List<Cell> puts = LastCall.PUT.in(tree);
        RemovalTimes removals = RemovalTimes.of(sibling);
        if (puts.isEmpty() || removals.latest() < puts.getLast().rank()) {
            return;
        }
        long putMillis = puts.getLast().rank();
        Set<Long> deducted = new HashSet<>();
        sibling.deductions.forEach(deduction -> deducted.add(deduction.pathHash()));
        for (Slot slot : tree.slots.below("")) {
            String path = slot.path();
            List<Cell> cells = new ArrayList<>(slot.cells());
            if (cells.removeIf(cell -> isRestatedSum(cell) && !sibling.hasSeen(cell.dot()))
                    && !sibling.isPresent(path)
                    && (deducted.contains(Deduction.hash(path)) ? removals.upperBound(path) : removals.ofExactly(path))
                            >= putMillis) {
                result.slots.put(slot.with(cells));
            }
        }
    }

    /** Returns whether a cell may be a sum that a put has left unchanged. It stores that as a default. */
    static boolean isRestatedSum(Cell cell) {
        return cell.rank() < 0 && !isDemoted(cell) && IS_INTEGER.test(cell.value());
    }

    private void restore(Slot slot, Tree sibling, Tree result) {
        List<Cell> kept = slot.cells().stream().filter(this::has).toList();
        String value = kept.getLast().value();
        if (sibling.slots.get(slot.path()).cells().stream()
                .anyMatch(cell -> !cell.value().equals(value) && !has(cell) && isLater(cell, slot.path(), sibling))) {
            return;
        }
        Slot theirs = result.slots.get(slot.path());
        for (Cell cell : kept) {
            theirs = sibling.hasSeen(cell.dot()) ? theirs.plus(cell) : theirs;
        }
        result.slots.put(theirs.with(demoteOthers(theirs.cells(), value, call.rank())));
    }

    /** Returns the cells in order, with the earlier ones that differ from the value of a put below the rest. */
    static List<Cell> demoteOthers(List<Cell> cells, String value, long putMillis) {
        return cells.stream()
                .map(cell -> cell.value().equals(value) || cell.rank() > putMillis
                        ? cell
                        : new Cell(cell.dot(), Math.min(cell.rank(), -DEMOTION - putMillis), cell.value()))
                .sorted(Cell.ORDER)
                .toList();
    }

    static boolean isDemoted(Cell cell) {
        return cell.rank() < -DEMOTION / 2;
    }

    /** An addition renews the cell of its collection without raising the rank, so there the time of the dot counts. */
    private boolean isLater(Cell cell, String path, Tree sibling) {
        return Cell.ORDER.compare(cell, call) > 0
                || (cell.dot().millis() > call.dot().millis()
                        && !sibling.slots.below(path).isEmpty());
    }

    /**
     * An element {@code id=7} of a list has its position in the nameless child, until a move writes another to the child
     * {@code id}. So a put also decides that second path, although it lacks it.
     */
    private void undoMove(String path, Tree result) {
        if (!path.endsWith("/") || path.length() == 1) {
            return;
        }
        String element = Tree.parent(path);
        int name = element.lastIndexOf('/') + 1;
        int end = element.indexOf('=', name);
        if (end > name && !tree.isPresent(path + element.substring(name, end))) {
            Slot moved = result.slots.get(path + element.substring(name, end));
            List<Cell> cells = new ArrayList<>(moved.cells());
            if (cells.removeIf(cell -> Cell.ORDER.compare(cell, call) < 0)) {
                result.slots.put(moved.with(cells));
            }
        }
    }

    /** Returns whether the put has written or read a cell. */
    private boolean has(Cell cell) {
        Dot dot = cell.dot();
        long seen = dot.actor() == call.dot().actor()
                ? call.dot().counter()
                : seenCounters.getOrDefault(name(dot.actor()), 0L);
        return dot.counter() <= seen || dot.millis() < tree.compactedMillis;
    }
}

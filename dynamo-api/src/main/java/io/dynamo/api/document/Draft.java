package io.dynamo.api.document;

import io.dynamo.api.document.Document.Dot;
import io.dynamo.api.document.Slot.Cell;
import io.dynamo.api.document.Slot.Share;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Applies the changes of one update to a copy of a tree. The copy never has orphans. All cells of an update get the
 * same rank, so when two updates conflict, the same one wins at every path.
 */
final class Draft {
    static final int ZERO_SUMS_MAX = 32;

    final Tree tree;

    private final Tree before;
    private final long wallMillis;
    private Dot dot;

    Draft(Tree before, Dot dot, long wallMillis) {
        this.tree = before.copy();
        this.before = before;
        this.dot = dot;
        this.wallMillis = wallMillis;
        List<String> orphans = before.finalOrphans();
        orphans.stream()
                .filter(this::missedADelete)
                .forEach(path -> create(Tree.parent(path), Document.BRANCH, Cell.PLACEHOLDER));
        if (!orphans.isEmpty()) {
            tree.orphans().forEach(this::remove);
        }
    }

    private boolean missedADelete(String path) {
        Slot slot = tree.slot(path);
        return slot.cells().stream().anyMatch(cell -> cell.dot().generation() < tree.generation)
                || slot.shares().stream()
                        .anyMatch(share -> tree.lastDot(share.actor()).generation() < tree.generation);
    }

    @Nullable
    String value(String path) {
        return tree.value(path, tree.slot(path));
    }

    /** Applies a change that may empty a placeholder. Its writer must still see that parent afterwards. */
    void keepingParent(String path, Runnable change) {
        String parent = Tree.parent(path);
        boolean mayVanish = tree.slot(parent).dependsOnContent() && Document.BRANCH.equals(value(parent));
        change.run();
        if (mayVanish && !Document.BRANCH.equals(value(parent))) {
            write(parent, Document.BRANCH, -wallMillis);
        }
    }

    void set(String path, String value) {
        remove(path);
        create(path, value, wallMillis);
    }

    void setDefault(String path, String value) {
        if (value(path) == null) {
            write(path, value, -wallMillis);
        }
    }

    /** Gives a value to a path and its ancestors, unless they have one. */
    private void create(String path, String value, long rank) {
        if (!tree.isPresent(path)) {
            write(path, value, rank);
        }
    }

    private void write(String path, String value, long rank) {
        create(Tree.parent(path), Document.BRANCH, rank);
        renewAncestors(path);
        Slot slot = tree.slot(path);
        tree.put(path, new Slot(List.of(new Cell(dot, rank, value)), slot.base(), slot.shares()));
    }

    /**
     * Adds a placeholder to each ancestor that has survived a delete. An earlier delete that this update has not seen may still
     * remove their other cells, and the change would then be hidden as if its parent had been removed.
     * Also drops the values that have lost there: they would hide the change if a delete removed the winner.
     */
    private void renewAncestors(String path) {
        for (String up = Tree.parent(path); !up.isEmpty(); up = Tree.parent(up)) {
            Slot slot = tree.slot(up);
            if (tree.generation == 0 && slot.cells().size() == 1) {
                continue;
            }
            List<Cell> cells = new ArrayList<>(slot.cells());
            cells.removeIf(cell ->
                    !cell.value().equals(Document.BRANCH) && !cell.value().equals(slot.value()));
            if (!cells.isEmpty() && cells.stream().allMatch(cell -> cell.dot().generation() < tree.generation)) {
                cells.add(new Cell(dot, Cell.PLACEHOLDER, Document.BRANCH));
                cells.sort(Cell.ORDER);
            }
            tree.put(up, new Slot(cells, slot.base(), slot.shares()));
        }
    }

    void add(String path, long amount) {
        create(Tree.parent(path), Document.BRANCH, wallMillis);
        renewAncestors(path);
        Slot slot = tree.slot(path);
        Share own = slot.shareOf(dot.actor());
        List<Share> shares = new ArrayList<>(slot.shares());
        shares.remove(own);
        shares.add(
                own == null
                        ? new Share(dot.actor(), dot.counter(), dot.counter(), amount)
                        : new Share(dot.actor(), own.first(), dot.counter(), own.total() + amount));
        shares.sort(Share.ORDER);
        tree.put(path, new Slot(slot.cells(), slot.base(), shares));
    }

    void remove(String path) {
        List.copyOf(tree.below(path).keySet()).forEach(this::removeSlot);
        if (tree.slots.containsKey(path)) {
            removeSlot(path);
        }
    }

    /**
     * An actor's own share needs no deduction: no other actor adds to it, and it is not compacted while the actor is
     * active.
     */
    private void removeSlot(String path) {
        Slot slot = tree.slot(path);
        long hash = Deduction.hash(path);
        if (slot.base() != 0) {
            deduct(new Deduction(Deduction.BASE, hash, 0, 0, dot));
        }
        for (Share share : slot.shares()) {
            if (share.actor() != dot.actor()) {
                deduct(new Deduction(share.actor(), hash, share.last(), share.total(), dot));
            }
        }
        tree.put(path, Slot.EMPTY);
    }

    private void deduct(Deduction deduction) {
        tree.deductions(deduction.actor(), deduction.path(), 0).clear();
        tree.deductions.add(deduction);
    }

    void clear() {
        if (!tree.slots.isEmpty()) {
            tree.generation = Math.max(tree.generation + 1, dot.millis());
            dot = new Dot(dot.actor(), dot.counter(), dot.millis(), tree.generation);
            remove("");
        }
    }

    boolean isChanged() {
        // Map.equals would look up each path.
        return tree.slots.size() != before.slots.size()
                || !Arrays.equals(
                        tree.slots.entrySet().toArray(), before.slots.entrySet().toArray());
    }

    /** Adds the update's dot to the context, and drops entries that only this actor knows are obsolete. */
    Dot finish() {
        tree.context.put(dot.actor(), dot);
        List<String> zeroSums = tree.zeroSums(dot.actor());
        zeroSums.removeIf(
                path -> tree.slot(path).base() != 0 || tree.slot(path).shares().size() > 1);
        if (zeroSums.size() > ZERO_SUMS_MAX) {
            zeroSums.forEach(this::removeSlot);
        }

        if (!tree.deductions.isEmpty()) {
            Set<Deduction> needed = new HashSet<>();
            tree.slots.forEach((path, slot) -> {
                Share own = slot.shareOf(dot.actor());
                if (own != null) {
                    needed.addAll(tree.deductions(own.actor(), Deduction.hash(path), own.first()));
                }
            });
            tree.deductions.removeIf(deduction -> deduction.actor() == dot.actor() && !needed.contains(deduction));
        }
        return dot;
    }
}

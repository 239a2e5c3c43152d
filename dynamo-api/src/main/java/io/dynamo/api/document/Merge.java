package io.dynamo.api.document;

import io.dynamo.api.document.Document.Dot;
import io.dynamo.api.document.Slot.Cell;
import io.dynamo.api.document.Slot.Share;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.BinaryOperator;

/** Joins two trees. An entry stays if both have it, or if the tree that lacks it has not seen its dot. */
final class Merge {
    private static final Comparator<Map.Entry<String, Slot>> BY_PATH = Map.Entry.comparingByKey();

    private final Tree a;
    private final Tree b;
    private final Tree merged;

    Merge(Tree a, Tree b) {
        this.a = a;
        this.b = b;
        this.merged = new Tree(Math.max(a.compactedMillis, b.compactedMillis));
    }

    Tree result() {
        merged.context.putAll(a.context);
        b.context.forEach((actor, dot) -> merged.context.merge(actor, dot, BinaryOperator.maxBy(Dot.ORDER)));
        merged.context.values().removeIf(dot -> dot.millis() < merged.compactedMillis);
        merged.deductions.addAll(join(
                List.copyOf(a.deductions),
                List.copyOf(b.deductions),
                Deduction.ORDER,
                (tree, deduction) -> tree.hasSeen(deduction.dot())));

        Set<Long> removedFromA = removedBases(a);
        Set<Long> removedFromB = removedBases(b);
        merged.slots.putAll(a.slots);
        for (String path : pathsToJoin()) {
            Slot ofA = a.slot(path);
            Slot ofB = b.slot(path);
            long baseA = ofA.base() != 0 && keepsBase(a, path, removedFromA) ? ofA.base() : 0;
            long baseB = ofB.base() != 0 && keepsBase(b, path, removedFromB) ? ofB.base() : 0;
            List<Cell> cells = join(ofA.cells(), ofB.cells(), Cell.ORDER, (tree, cell) -> tree.hasSeen(cell.dot()));
            List<Share> shares = join(ofA.shares(), ofB.shares(), Share.ORDER, this::hasSeen);
            // Unsigned, so that any base wins over none.
            Slot slot = new Slot(cells, Long.compareUnsigned(baseA, baseB) >= 0 ? baseA : baseB, shares);
            // Sharing an unchanged slot saves memory.
            merged.put(path, slot.equals(ofA) ? ofA : slot.equals(ofB) ? ofB : slot);
        }
        return merged;
    }

    /** Leaves out the slots that are equal in both trees, unless they have a base, which a deduction may remove. */
    private List<String> pathsToJoin() {
        List<String> paths = new ArrayList<>();
        var ofA = new ArrayList<>(a.slots.entrySet());
        var ofB = new ArrayList<>(b.slots.entrySet());
        for (int i = 0, j = 0; i < ofA.size() || j < ofB.size(); ) {
            int side = i == ofA.size() ? 1 : j == ofB.size() ? -1 : BY_PATH.compare(ofA.get(i), ofB.get(j));
            var entry = side <= 0 ? ofA.get(i) : ofB.get(j);
            if (side != 0 || entry.getValue().base() != 0 || !entry.equals(ofB.get(j))) {
                paths.add(entry.getKey());
            }
            i += side <= 0 ? 1 : 0;
            j += side >= 0 ? 1 : 0;
        }
        return paths;
    }

    private boolean hasSeen(Tree tree, Share share) {
        return isCompacted(share.actor())
                || share.last() <= tree.lastDot(share.actor()).counter();
    }

    private boolean isCompacted(long actor) {
        return !merged.context.containsKey(actor);
    }

    /** Returns the hashes of the paths from which compacted adds were removed without this tree's knowledge. */
    private Set<Long> removedBases(Tree tree) {
        Set<Long> paths = new HashSet<>();
        for (Deduction deduction : merged.deductions) {
            if (isCompacted(deduction.actor()) && !tree.hasSeen(deduction.dot())) {
                paths.add(deduction.path());
            }
        }
        return paths;
    }

    /** The tree with the later compaction time has bases that already include those of the other tree. */
    private boolean keepsBase(Tree tree, String path, Set<Long> removed) {
        return tree.compactedMillis == merged.compactedMillis && !removed.contains(Deduction.hash(path));
    }

    /** Joins two sorted lists. */
    private <T> List<T> join(List<T> ofA, List<T> ofB, Comparator<T> order, BiPredicate<Tree, T> hasSeen) {
        List<T> kept = new ArrayList<>(Math.max(ofA.size(), ofB.size()));
        for (int i = 0, j = 0; i < ofA.size() || j < ofB.size(); ) {
            int side = i == ofA.size() ? 1 : j == ofB.size() ? -1 : order.compare(ofA.get(i), ofB.get(j));
            T entry = side <= 0 ? ofA.get(i) : ofB.get(j);
            if (side == 0 || !hasSeen.test(side < 0 ? b : a, entry)) {
                kept.add(entry);
            }
            i += side <= 0 ? 1 : 0;
            j += side >= 0 ? 1 : 0;
        }
        return kept;
    }
}

package io.dynamo.api.document;

import io.dynamo.api.document.Document.Dot;
import io.dynamo.api.document.Slot.Cell;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedSet;

/**
 * Applies a delete to sums that were compacted after its read, as happens when a checkout takes minutes (ADR 0045).
 *
 * <p>The base of such a sum mixes the adds that the delete has seen with later ones, and a {@link Merge} drops all of it.
 * The delete's deductions have the amounts that it has seen, so this class subtracts just those. That is exact unless
 * another removal has already taken some of them, which the {@link RemovalTimes} show.
 */
final class CompactedSums {
    private final Tree tree;
    private final Tree tombstone;
    private final List<Dot> deletes;
    /** The deductions that would make a merge drop a base: the last of each actor, by the hash of their path. */
    private final Map<Long, Map<Long, Deduction>> unseen = new HashMap<>();

    private CompactedSums(Tree tree, Tree tombstone) {
        this.tree = tree;
        this.tombstone = tombstone;
        this.deletes = LastCall.DELETE.in(tombstone).stream()
                .filter(LastCall::hasDetails)
                .map(Cell::dot)
                .toList();
        for (Deduction deduction : tombstone.deductions) {
            boolean isCompacted = !tree.context.containsKey(deduction.actor())
                    && tombstone.lastDot(deduction.actor()).millis() < tree.compactedMillis;
            if (isCompacted && !tree.hasSeen(deduction.dot())) {
                unseen.computeIfAbsent(deduction.pathHash(), _ -> new HashMap<>())
                        .put(deduction.actor(), deduction);
            }
        }
    }

    /** Returns whether a tree was compacted after the read of a delete that it has not seen. Their roots suffice. */
    static boolean applies(Tree tree, Tree tombstone) {
        return tree.compactedMillis > tombstone.compactedMillis
                && !tombstone.isPresent("")
                && LastCall.DELETE.in(tombstone).stream()
                        .anyMatch(delete -> LastCall.hasDetails(delete) && !tree.hasSeen(delete.dot()))
                && !LostEdits.isDeleted(tree, tombstone);
    }

    /** Merges a tree with a tombstone, and keeps the compacted adds that the delete has not seen. */
    static Tree merge(Tree tree, Tree tombstone) {
        CompactedSums sums = new CompactedSums(tree, tombstone);
        RemovalTimes removals = RemovalTimes.of(tree);
        long seenMillis = RemovalTimes.of(tombstone).latest();
        Tree merged = new Merge(tree, tombstone).result();
        for (Slot slot : tree.slots.below("")) {
            OptionalLong seen = slot.base() == 0 ? OptionalLong.empty() : sums.seenAmount(slot.path());
            // After a removal of the same sum, the base has only newer adds.
            boolean isNew = seen.isPresent() && removals.ofExactly(slot.path()) > seenMillis;
            if (isNew || (seen.isPresent() && removals.upperBound(slot.path()) <= seenMillis)) {
                Slot kept = merged.slots.get(slot.path());
                long base = isNew ? slot.base() : slot.base() - seen.getAsLong();
                merged.slots.put(new Slot(slot.path(), kept.cells(), base, kept.shares()));
            }
        }
        return merged;
    }

    /** Returns how much of a base the delete has seen; empty if it has seen none, or if that is unknown. */
    private OptionalLong seenAmount(String path) {
        long hash = Deduction.hash(path);
        Map<Long, Deduction> byActor = unseen.get(hash);
        if (byActor == null) {
            return OptionalLong.empty();
        }
        long amount = 0;
        for (Deduction last : byActor.values()) {
            if (!deletes.contains(last.dot())) {
                return OptionalLong.empty();
            }
            SortedSet<Deduction> all = tombstone.deductions(last.actor(), hash, /* minCounter= */ 0);
            amount += last.total()
                    - (tree.hasSeen(all.first().dot()) ? all.first().total() : 0);
        }
        return OptionalLong.of(amount);
    }
}

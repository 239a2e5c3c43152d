package io.dynamo.core.node;

import io.dynamo.core.index.Index;
import io.dynamo.core.replica.CommitBatch;
import io.dynamo.core.replica.CommitParticipant;
import io.dynamo.core.replica.Replica;
import io.dynamo.core.replica.StoredRecord;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.runtime.NodeServices;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.StorageException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Writes the index entries of one lane's records and hints, in the same commits (ADR 0079). Confined to that lane. */
final class IndexEntries implements CommitParticipant {
    private final Replica replica;
    private final NodeServices node;
    private final Consumer<Runnable> retryLater;
    private final Map<String, List<Index>> maintained = new TreeMap<>();
    // The commits in flight that delete records without staging them, so that a read of the disk may still find those.
    private int rangeDeletions;
    private boolean isClosed;

    /** {@code retryLater} runs a task on the lane, after a pause. */
    IndexEntries(Replica replica, NodeServices node, Consumer<Runnable> retryLater) {
        this.replica = replica;
        this.node = node;
        this.retryLater = task -> retryLater.accept(() -> {
            if (!isClosed) {
                task.run();
            }
        });
        node.indexes().all().forEach(this::add);
    }

    private void add(Index index) {
        maintained.computeIfAbsent(index.store(), _ -> new ArrayList<>()).add(index);
    }

    List<Index> all() {
        return maintained.values().stream().flatMap(List::stream).toList();
    }

    List<Index> of(String store) {
        return maintained.getOrDefault(store, List.of());
    }

    /** Deletes the indexes that the node has dropped, and begins to maintain its new ones. Returns those. */
    List<Index> refresh() {
        List<Index> before = all();
        List<Index> after = node.indexes().all();
        maintained.clear();
        after.forEach(this::add);
        // Each lane deletes the whole index, so the last one leaves nothing.
        before.stream().filter(index -> !after.contains(index)).forEach(index -> delete(index.prefix()));
        return after.stream().filter(index -> !before.contains(index)).toList();
    }

    /** Deletes what is left of the indexes that were dropped before this start. */
    void deleteDropped() {
        try {
            node.indexes().findDropped().forEach(this::delete);
        } catch (StorageException e) {
            retryLater.accept(this::deleteDropped);
        }
    }

    private void delete(byte[] prefix) {
        Index.delete(replica.batch().writes(), prefix);
        retryIfFailed(replica.batch(), () -> delete(prefix));
    }

    @Override
    public void onStaged(StoredKey key, StoredRecord before, StoredRecord after, boolean isOwned, CommitBatch batch) {
        for (Index index : of(key.store())) {
            Set<Long> old = index.termsOf(before.set());
            Set<Long> terms = index.termsOf(after.set());
            // If the earlier change is not committed, it may fail, and its entries with it.
            boolean hasOldEntries = replica.staged(key, isOwned).isEmpty();
            for (long term : terms) {
                if (!old.remove(term) || !hasOldEntries) {
                    put(index, index.entry(term, key, isOwned), batch);
                }
            }
            delete(index, old, key, isOwned, batch);
        }
    }

    private static void put(Index index, byte[] entry, CommitBatch batch) {
        batch.writes().put(KeySpace.MERKLE, entry, Index.NOTHING);
        if (batch.hasBufferedWrites()) {
            Runnable hide = index.showUncommitted(entry);
            batch.addFollower(_ -> hide.run());
        }
    }

    /** If this commit fails and a later one of the key succeeds, nothing else would delete these entries. */
    private void delete(Index index, Set<Long> terms, StoredKey key, boolean isOwned, CommitBatch batch) {
        if (!terms.isEmpty()) {
            terms.forEach(term -> batch.writes().delete(KeySpace.MERKLE, index.entry(term, key, isOwned)));
            retryIfFailed(batch, () -> deleteUnlessCurrent(index, terms, key, isOwned));
        }
    }

    /** Deletes the entries of those terms that the stored record does not have. It may change {@code terms}. */
    void deleteUnlessCurrent(Index index, Set<Long> terms, StoredKey key, boolean isOwned) {
        Runnable again = () -> deleteUnlessCurrent(index, terms, key, isOwned);
        try {
            if (replica.staged(key, isOwned).isPresent()) {
                retryLater.accept(again);
                return;
            }
            // The record itself, and not what this node reads: it may have lost the partition, and may get it back.
            KeySpace space = isOwned ? KeySpace.RECORDS : KeySpace.HINTS;
            byte[] stored = node.engine().get(space, key.bytes());
            if (stored != null) {
                terms.removeAll(index.termsOf(IndexBuild.decode(space, key, stored)));
            }
            delete(index, terms, key, isOwned, replica.batch());
        } catch (StorageException e) {
            retryLater.accept(again);
        }
    }

    private void retryIfFailed(CommitBatch batch, Runnable retry) {
        batch.addFollower(hasFailed -> {
            if (hasFailed) {
                retryLater.accept(retry);
            }
        });
    }

    /** Announces a commit that deletes a range of records. */
    void onRangeDeletion(CommitBatch batch) {
        rangeDeletions++;
        batch.addFollower(_ -> rangeDeletions--);
    }

    /** Returns whether a read of the disk may find records of a store that are being deleted. */
    boolean isDeleting(String store) {
        return rangeDeletions > 0 || node.stores().dropping().contains(store);
    }

    boolean isMaintained(Index index) {
        return !isClosed && of(index.store()).contains(index);
    }

    /** Stops the builds and the retries. The next start continues the builds. */
    void close() {
        isClosed = true;
    }
}

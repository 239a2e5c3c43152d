package io.dynamo.core.replica;

import io.dynamo.core.ring.StoredKey;

/**
 * Takes part in the commits of a replica: adds the consequences of a changed record to its batch. That is how Merkle
 * trees, the counts of hints and the queue of tombstones always match the records. Called on the lane.
 */
@FunctionalInterface
public interface CommitParticipant {

    /**
     * Called for each record that is being staged.
     *
     * @param before the current record, on disk or staged
     * @param after the new one; {@link StoredRecord#NONE} if it is deleted
     * @param isOwned whether it is a record of this owner; otherwise it is a hint
     * @param batch the commit; {@link CommitBatch#follow} reports how it ends
     * @throws NoRoomException to refuse a hint; the batch must be unchanged then
     */
    void staged(StoredKey key, StoredRecord before, StoredRecord after, boolean isOwned, CommitBatch batch);
}

package io.dynamo.core.replica;

import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.runtime.Lane;

/**
 * Adds the writes that follow from a changed record to the batch that commits the record. This keeps the Merkle trees,
 * the hint counts and the purge queue consistent with the records. Called on the {@link Lane} of the key.
 */
@FunctionalInterface
public interface CommitParticipant {

    /**
     * Called for each record that is being staged, that is, added to a batch that is not committed yet.
     *
     * @param before the current record, on disk or staged
     * @param after the new one; {@link StoredRecord#NONE} if it is deleted
     * @param isOwned whether it is stored as a primary's record; otherwise it is a hint
     * @param batch the commit; {@link CommitBatch#addFollower} reports how it ends
     * @throws NoRoomException to refuse a hint; the batch must be unchanged then
     */
    void onStaged(StoredKey key, StoredRecord before, StoredRecord after, boolean isOwned, CommitBatch batch);
}

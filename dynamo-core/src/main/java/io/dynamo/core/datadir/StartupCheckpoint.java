package io.dynamo.core.datadir;

import io.dynamo.core.versioning.Actor;
import io.dynamo.core.versioning.Incarnation;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.WriteBatch;
import java.nio.ByteBuffer;

/**
 * Records the position of the data directory when the process started. A <em>position</em> is the start time of the
 * last {@link Incarnation} on the directory, and its number of synced commits. A member that has seen a later position
 * concludes that the directory was replaced by an old copy.
 *
 * <p>A second restart would hide this, because it gives the old copy a recent position. So the first checkpoint stays
 * on disk until every member has acknowledged it, and later processes report it as their <em>earlier</em> position.
 *
 * @param startedMillis when the last incarnation on the directory had started; 0 if there was none
 * @param commits the synced commits, as {@link StorageEngine#durableSequence} counts them
 * @param earlierMillis the {@code startedMillis} of the earlier position
 * @param earlierCommits the {@code commits} of the earlier position
 * @param sinceMillis when the process that stored the earlier position started; 0 if there is no earlier position
 */
public record StartupCheckpoint(
        long startedMillis, long commits, long earlierMillis, long earlierCommits, long sinceMillis) {

    /** No checkpoint: not read yet, or acknowledged by all members. */
    public static final StartupCheckpoint NONE = new StartupCheckpoint(0, 0, 0, 0, 0);

    private static final int BYTES = 3 * Long.BYTES;

    /**
     * Reads the checkpoint, once per process and before anything is written.
     *
     * @throws io.dynamo.spi.StorageException if the storage cannot be read
     */
    static StartupCheckpoint of(StorageEngine engine, long lastStartedMillis) {
        byte[] earlier = new MetaStore(engine).get(MetaKey.CHECKPOINT);
        if (earlier == null) {
            return new StartupCheckpoint(lastStartedMillis, engine.durableSequence(), 0, 0, 0);
        }
        ByteBuffer in = ByteBuffer.wrap(earlier);
        return new StartupCheckpoint(
                lastStartedMillis, engine.durableSequence(), in.getLong(), in.getLong(), in.getLong());
    }

    /** Returns when a stored incarnation started; 0 if it belongs to another directory. */
    static long startedMillis(byte[] incarnation, byte[] directory) {
        ByteBuffer in = ByteBuffer.wrap(incarnation);
        Actor earlier = new Actor(in.getLong(), in.getLong(), 0);
        return Incarnation.tagOf(earlier) == Incarnation.tagOf(directory) ? Incarnation.startedMillis(earlier) : 0;
    }

    /** Adds this checkpoint to the batch of the new incarnation, unless an earlier one is still unacknowledged. */
    WriteBatch putInto(WriteBatch batch, long ownStartMillis) {
        ByteBuffer out = ByteBuffer.allocate(BYTES);
        return sinceMillis != 0
                ? batch
                : MetaKey.CHECKPOINT.put(
                        batch,
                        out.putLong(startedMillis)
                                .putLong(commits)
                                .putLong(ownStartMillis)
                                .array());
    }

    /** Deletes the stored checkpoint, after all members have acknowledged it. */
    public static WriteBatch deleteStored(WriteBatch batch) {
        return MetaKey.CHECKPOINT.delete(batch);
    }
}

package io.dynamo.core.datadir;

import io.dynamo.core.versioning.Actor;
import io.dynamo.core.versioning.Incarnation;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.WriteBatch;
import java.nio.ByteBuffer;

/**
 * Describes the state of the data directory when the process started. A member that has seen a later state of the
 * directory concludes that it was replaced by an old copy. The checkpoint stays on disk until every member has
 * acknowledged it. Otherwise a second restart would hide that the disk is an old copy.
 *
 * @param startedMillis when the last incarnation on the directory had started; 0 if there was none
 * @param commits the synced commits up to then, as {@link StorageEngine#durableSequence} counts them
 * @param earlierMillis the {@code startedMillis} of an earlier process whose checkpoint was not acknowledged by all
 *     members; 0 if there is none
 * @param sinceMillis when that earlier process started: states that members have seen since then are no sign of an old
 *     copy
 */
public record StartupCheckpoint(
        long startedMillis, long commits, long earlierMillis, long earlierCommits, long sinceMillis) {

    /** No checkpoint: not read yet, or acknowledged by all members. */
    public static final StartupCheckpoint NOTHING = new StartupCheckpoint(0, 0, 0, 0, 0);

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
    public static WriteBatch acknowledged(WriteBatch batch) {
        return MetaKey.CHECKPOINT.delete(batch);
    }
}

package io.dynamo.core.recovery;

import io.dynamo.core.datadir.MetaKey;
import io.dynamo.core.datadir.MetaStore;
import io.dynamo.core.datadir.StartupCheckpoint;
import io.dynamo.core.datadir.StorageMonitor;
import io.dynamo.core.runtime.Lane;
import io.dynamo.core.versioning.Incarnation;
import io.dynamo.core.wire.MembershipProtocol.Heartbeat;
import io.dynamo.spi.WriteBatch;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the latest known state of each member's data directory, to recognize restored backups. A state is the start
 * time of the member's latest {@link Incarnation}, and its number of synced commits. Both only grow.
 *
 * <p>A node cannot detect by itself that it runs on an old copy. So its heartbeats carry the state that it found on
 * disk at startup, its {@link StartupCheckpoint}, and the other members check whether they have seen a later one.
 *
 * <p>Confined to the control {@link Lane}.
 */
public final class DirectoryHighWaterMarks {

    private static final Logger LOG = LoggerFactory.getLogger(DirectoryHighWaterMarks.class);
    private static final int ID_BYTES = 16;
    private static final int BYTES = ID_BYTES + 3 * Long.BYTES;
    // How often the state is stored while a member runs.
    private static final long STORE_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final MetaStore meta;
    private final StorageMonitor storage;
    private final Map<String, State> latest = new TreeMap<>();
    private final Map<String, HighWaterMark> lastStored = new TreeMap<>();

    /** The latest known state: the directory, its last incarnation, and how far that had written. */
    @SuppressWarnings("ArrayRecordComponent") // never compared as a record
    record State(byte[] directory, long incarnationId, long startedMillis, long commits) {

        boolean isOf(Heartbeat heartbeat) {
            return Arrays.equals(directory, heartbeat.directory());
        }

        /** Returns whether this state is later than a checkpoint; false if there is no checkpoint (its time is 0). */
        boolean isLaterThan(long checkpointMillis, long checkpointCommits) {
            return checkpointMillis != 0
                    && (startedMillis > checkpointMillis
                            || (startedMillis == checkpointMillis && commits > checkpointCommits));
        }

        byte[] bytes() {
            return ByteBuffer.allocate(BYTES)
                    .put(directory)
                    .putLong(incarnationId)
                    .putLong(startedMillis)
                    .putLong(commits)
                    .array();
        }

        static State parse(byte[] bytes) {
            ByteBuffer in = ByteBuffer.wrap(bytes);
            byte[] directory = new byte[ID_BYTES];
            in.get(directory);
            return new State(directory, in.getLong(), in.getLong(), in.getLong());
        }
    }

    /** The state that was last stored, and when. */
    private record HighWaterMark(long commits, long nanos) {}

    public DirectoryHighWaterMarks(MetaStore meta, StorageMonitor storage) {
        this.meta = meta;
        this.storage = storage;
        meta.getAll(MetaKey.HIGH_WATER_MARK).forEach((member, value) -> latest.put(member, State.parse(value)));
    }

    /** Returns whether a member has started on an older state of its directory than this node has seen. */
    public boolean isRolledBack(String member, Heartbeat heartbeat) {
        State known = latest.get(member);
        StartupCheckpoint checkpoint = heartbeat.state().checkpoint();
        if (known == null || !known.isOf(heartbeat) || known.incarnationId() == heartbeat.incarnationId()) {
            return false;
        }
        return known.isLaterThan(checkpoint.startedMillis(), checkpoint.commits())
                // A second restart makes an old copy look recent, so the member also reports the checkpoint of its
                // earlier start (at sinceMillis). That counts only against a state that was seen before that start.
                || (known.startedMillis() < checkpoint.sinceMillis()
                        && known.isLaterThan(checkpoint.earlierMillis(), checkpoint.earlierCommits()));
    }

    /** Records the state that a member reports. */
    public void update(String member, Heartbeat heartbeat, long nowNanos) {
        State known = latest.get(member);
        Heartbeat.DirectoryState state = heartbeat.state();
        long startedMillis = state.startedMillis();
        long commits = state.commits();
        if (known != null && known.isOf(heartbeat) && known.incarnationId() == heartbeat.incarnationId()) {
            // Heartbeats of one incarnation may overtake each other.
            startedMillis = Math.max(known.startedMillis(), startedMillis);
            commits = Math.max(known.commits(), commits);
        }
        latest.put(member, new State(heartbeat.directory(), heartbeat.incarnationId(), startedMillis, commits));
        HighWaterMark before = lastStored.get(member);
        if (before != null && nowNanos - before.nanos() >= STORE_INTERVAL_NANOS && !storage.isStalled()) {
            storeIfChanged(member, nowNanos);
        }
    }

    /** Adds the state of a member to a batch. */
    public WriteBatch addToBatch(WriteBatch batch, String member, long nowNanos) {
        State state = latest.get(member);
        if (state == null) {
            return batch;
        }
        lastStored.put(member, new HighWaterMark(state.commits(), nowNanos));
        return MetaKey.HIGH_WATER_MARK.of(member).put(batch, state.bytes());
    }

    /** Stores the state without a sync. If a power failure loses it, a very recent backup may go unrecognized. */
    private void storeIfChanged(String member, long nowNanos) {
        State state = latest.get(member);
        HighWaterMark before = lastStored.get(member);
        if (state == null || before == null || before.commits() == state.commits()) {
            return;
        }
        meta.buffer(
                addToBatch(new WriteBatch(), member, nowNanos),
                failure -> LOG.debug(
                        "could not store the state of the data directory of {}: {}", member, failure.getMessage()));
    }
}

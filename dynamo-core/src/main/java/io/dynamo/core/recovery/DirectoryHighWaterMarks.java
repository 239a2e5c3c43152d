package io.dynamo.core.recovery;

import io.dynamo.core.datadir.MetaKey;
import io.dynamo.core.datadir.MetaStore;
import io.dynamo.core.datadir.StartupCheckpoint;
import io.dynamo.core.datadir.StorageMonitor;
import io.dynamo.core.wire.MembershipProtocol.Handshake;
import io.dynamo.spi.WriteBatch;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the latest known state of each member's data directory, to recognize old copies. A member that starts on an
 * earlier state runs on a restored copy, which it cannot see itself (traps T3).
 *
 * <p>Confined to the control lane.
 */
public final class DirectoryHighWaterMarks {

    private static final Logger LOG = LoggerFactory.getLogger(DirectoryHighWaterMarks.class);
    private static final int ID_BYTES = 16;
    private static final int BYTES = ID_BYTES + 3 * Long.BYTES;
    // How often the state is stored while a member runs.
    private static final long STORE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final MetaStore meta;
    private final StorageMonitor storage;
    private final Map<String, State> latest = new TreeMap<>();
    private final Map<String, HighWaterMark> highWaterMarks = new TreeMap<>();

    /** The latest known state: the directory, its last incarnation, and how far that had written. */
    @SuppressWarnings("ArrayRecordComponent") // never compared as a record
    record State(byte[] directory, long incarnationId, long startedMillis, long commits) {

        boolean isOf(Handshake handshake) {
            return Arrays.equals(directory, handshake.directory());
        }

        /** Unknown states (0) are never earlier. */
        boolean isLaterThan(long foundMillis, long foundCommits) {
            return foundMillis != 0
                    && (startedMillis > foundMillis || (startedMillis == foundMillis && commits > foundCommits));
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

    /**
     * Returns whether a member runs on an older state of its directory than is known here. False if it does not report
     * its state.
     */
    public boolean isRolledBack(String member, Handshake handshake) {
        State known = latest.get(member);
        StartupCheckpoint checkpoint = handshake.state().checkpoint();
        if (known == null || !known.isOf(handshake) || known.incarnationId() == handshake.incarnationId()) {
            return false;
        }
        return known.isLaterThan(checkpoint.startedMillis(), checkpoint.commits())
                // States recorded since then are of incarnations that did not reach all members.
                || (known.startedMillis() < checkpoint.sinceMillis()
                        && known.isLaterThan(checkpoint.earlierMillis(), checkpoint.earlierCommits()));
    }

    /** Records the state that a member reports. */
    public void update(String member, Handshake handshake, long nowNanos) {
        State known = latest.get(member);
        Handshake.DirectoryState state = handshake.state();
        long startedMillis = state.startedMillis();
        long commits = state.commits();
        if (known != null && known.isOf(handshake) && known.incarnationId() == handshake.incarnationId()) {
            // Heartbeats of one incarnation may overtake each other.
            startedMillis = Math.max(known.startedMillis(), startedMillis);
            commits = Math.max(known.commits(), commits);
        }
        latest.put(member, new State(handshake.directory(), handshake.incarnationId(), startedMillis, commits));
        HighWaterMark before = highWaterMarks.get(member);
        if (before != null && nowNanos - before.nanos() >= STORE_NANOS && !storage.isStalled()) {
            storeIfChanged(member, nowNanos);
        }
    }

    /** Adds the state of a member to a batch. */
    public WriteBatch store(WriteBatch batch, String member, long nowNanos) {
        State state = latest.get(member);
        if (state == null) {
            return batch;
        }
        highWaterMarks.put(member, new HighWaterMark(state.commits(), nowNanos));
        return MetaKey.HIGH_WATER_MARK.of(member).put(batch, state.bytes());
    }

    /** Written without sync. After a power failure this node may miss that a peer was restored from a backup less than a minute old. */
    private void storeIfChanged(String member, long nowNanos) {
        State state = latest.get(member);
        HighWaterMark before = highWaterMarks.get(member);
        if (state == null || before == null || before.commits() == state.commits()) {
            return;
        }
        meta.buffer(
                store(new WriteBatch(), member, nowNanos),
                failure -> LOG.debug(
                        "could not store the state of the data directory of {}: {}", member, failure.getMessage()));
    }
}

package io.dynamo.core.datadir;

import io.dynamo.spi.WriteBatch;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Keeps the numbers of the latest purge rounds of all partitions. They reveal a data directory that has missed a
 * {@linkplain io.dynamo.core.tombstone.Tombstones purge}, and could therefore bring deleted values back.
 *
 * <p>Tombstones are purged in numbered rounds. A member <em>votes</em> for a round by syncing its number, and the round
 * <em>commits</em> only after every member has voted. So a directory whose last vote is below another member's last
 * commit is either new or a snapshot (ADR 0033).
 *
 * <p>Thread-safe. Two {@linkplain io.dynamo.core.runtime.Lane lanes} write the numbers: the partition's lane stores
 * this node's own, and the control lane stores those adopted from other members. They use different keys, so neither
 * overwrites a higher number.
 */
public final class PurgeHistory {

    private final Map<Integer, PurgeProgress> byPartition = new ConcurrentSkipListMap<>();

    /**
     * Reads the stored numbers.
     *
     * @throws io.dynamo.spi.StorageException if the storage cannot be read
     */
    public PurgeHistory(MetaStore meta) {
        for (MetaKey key : List.of(MetaKey.PURGE_PROGRESS, MetaKey.PURGE_ADOPTED)) {
            meta.getAll(key).forEach((partition, value) -> {
                ByteBuffer in = ByteBuffer.wrap(value);
                raise(new PurgeProgress(Integer.parseInt(partition), in.getLong(), in.getLong()));
            });
        }
    }

    /** Returns the numbers of all partitions that have had a round. */
    public List<PurgeProgress> all() {
        return List.copyOf(byPartition.values());
    }

    public PurgeProgress of(int partition) {
        return byPartition.getOrDefault(partition, new PurgeProgress(partition, 0, 0));
    }

    /** Returns whether a round has committed here for which another member's numbers show no vote. */
    public boolean hasCommitMissingFrom(List<PurgeProgress> theirs) {
        Map<Integer, Long> votes = new TreeMap<>();
        theirs.forEach(one -> votes.put(one.partition(), one.voted()));
        return all().stream().anyMatch(own -> own.committed() > votes.getOrDefault(own.partition(), 0L));
    }

    /** Raises the numbers of a partition in memory. */
    public void raise(PurgeProgress progress) {
        byPartition.merge(progress.partition(), progress, PurgeProgress::max);
    }

    /** Records in memory that a round has committed, unless this directory has not voted for it. */
    public void recordCommit(int partition, long round) {
        if (round > 0 && round <= of(partition).voted()) {
            raise(new PurgeProgress(partition, round, round));
        }
    }

    /** Adds the current numbers of a partition to a batch of its lane. */
    public void put(int partition, WriteBatch batch) {
        put(MetaKey.PURGE_PROGRESS, of(partition), batch);
    }

    /** Adds another member's numbers to a batch of the control lane. Call {@link #raise} once it is synced. */
    public void putAdopted(PurgeProgress theirs, WriteBatch batch) {
        put(MetaKey.PURGE_ADOPTED, theirs.max(of(theirs.partition())), batch);
    }

    private static void put(MetaKey key, PurgeProgress progress, WriteBatch batch) {
        ByteBuffer out = ByteBuffer.allocate(2 * Long.BYTES);
        out.putLong(progress.voted()).putLong(progress.committed());
        key.of(progress.partition()).put(batch, out.array());
    }
}

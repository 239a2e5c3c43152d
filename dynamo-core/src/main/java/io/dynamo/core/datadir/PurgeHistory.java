package io.dynamo.core.datadir;

import io.dynamo.spi.WriteBatch;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Keeps the purge numbers of all partitions. A purge round commits only after every member has synced its number. So a
 * directory whose last vote is below another member's last commit is either new or a snapshot (ADR 0033).
 *
 * <p>Thread-safe. A partition's lane and the control lane write different keys, so neither lowers the other's numbers.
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

    /** Returns whether another member lacks its vote for a round that has committed. */
    public boolean hasCommitMissingFrom(List<PurgeProgress> theirs) {
        Map<Integer, Long> votes = new TreeMap<>();
        theirs.forEach(one -> votes.put(one.partition(), one.voted()));
        return all().stream().anyMatch(own -> own.committed() > votes.getOrDefault(own.partition(), 0L));
    }

    /** Raises the numbers of a partition in memory. */
    public void raise(PurgeProgress progress) {
        byPartition.merge(progress.partition(), progress, PurgeProgress::max);
    }

    /** Notes a commit in memory, unless this directory lacks its vote for that round. */
    public void noteCommit(int partition, long epoch) {
        if (epoch > 0 && epoch <= of(partition).voted()) {
            raise(new PurgeProgress(partition, epoch, epoch));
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

package io.dynamo.core.embedded;

import io.dynamo.core.coordinator.LocalPage;
import io.dynamo.core.coordinator.PartitionPage;
import io.dynamo.core.coordinator.ReadPlan;
import io.dynamo.core.node.NodeCore;
import io.dynamo.core.ring.Ring;
import io.dynamo.core.wire.ReplicaProtocol.ScanRequest;
import io.dynamo.core.wire.ReplicaProtocol.ScanRequest.Detail;
import io.dynamo.internal.store.ScanPosition;
import io.dynamo.spi.internal.KeyGroups;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Assembles one page of a scan from the pages of partitions, called <em>parts</em> here. A scan within a
 * {@linkplain KeyGroups key group} reads one part. Any other scan visits the partitions in order, until its page is
 * full or an eighth of the timeout has passed. To save round trips, it requests the next partitions ahead, in parallel.
 * A parallel scan divides the partitions into <em>slices</em>, each read separately.
 *
 * <p>A position between pages is a {@link ScanPosition}. Not thread-safe.
 */
final class ClusterPage {
    /** A page stops requesting further partitions once the timeout divided by this number has passed. */
    private static final int FILLING_DIVISOR = 8;

    /**
     * If the first part took less than the timeout divided by this number, there is time for a second round trip. The
     * page then reads ahead once, even if the time for filling it has passed.
     */
    private static final int SECOND_TRIP_DIVISOR = 3;

    private static final int PARTITIONS_AT_ONCE = 16;

    /** Many callers want only the first entries of a group, so its first page is small. */
    private static final int FIRST_GROUP_RECORDS = 32;

    private static final int LARGE_RECORD_BYTES = LocalPage.BYTES_MAX / 4;
    // A share is the byte limit of one partition that is read ahead. This value requests a part of normal size.
    private static final int NO_SHARE = 0;
    private static final byte[] NONE = {};

    final List<PartitionPage.Entry> entries = new ArrayList<>();

    /** The position of the next page; empty after the last one. */
    byte[] next = NONE;

    private final NodeCore node;
    private final String store;
    private final byte[] prefix;
    private final Detail detail;
    private final ReadPlan plan;
    private final long startNanos;
    private final ScanPosition start;
    private final int firstPartition;
    private final int lastPartition;
    private long bytes;
    // The maximum number of partitions to read ahead. It grows by one with each part. A large record resets it to 0,
    // because a replica has to load such a record just to learn that it does not fit.
    private int window;
    private boolean isFirstPart = true;
    private int partRecordsMax; // 0 for the replicas' own limit
    // The first part of each partition that was requested ahead.
    private final Map<Integer, CompletableFuture<PartitionPage>> prefetched = new TreeMap<>();

    /**
     * Prepares a page.
     *
     * @param position {@link #next} of the previous page, or the start of a slice; empty for the first page
     * @param after the key after which the first page begins; empty to begin at the start
     */
    ClusterPage(
            NodeCore node, String store, byte[] prefix, Detail detail, ReadPlan plan, byte[] position, byte[] after) {
        this.node = node;
        this.store = store;
        this.prefix = prefix;
        this.detail = detail;
        this.plan = plan;
        this.startNanos = node.runtime().nanoTime();
        boolean isGroup = KeyGroups.of(prefix) != null;
        int partitions = isGroup ? 1 : node.services().partitions();
        // A new scan is slice 0 of 1, with a window of 0. It counts the partitions before that of the key 'after' as
        // finished, so that it skips them.
        this.start = position.length > 0
                ? ScanPosition.parse(position, partitions)
                : new ScanPosition(0, 1, isGroup || after.length == 0 ? 0 : partitionOf(after), 0, after);
        this.window = start.window();
        this.firstPartition = isGroup ? partitionOf(prefix) : start.offset(partitions);
        this.lastPartition = firstPartition + start.size(partitions) - 1;
    }

    /** A listing loads fewer records than a scan, but knows no prefix, and has another order. */
    static Detail detailToCount(String prefix, String after) {
        return prefix.isEmpty() && after.isEmpty() ? Detail.KEYS : Detail.VALUES;
    }

    static String keyOf(PartitionPage.Entry entry) {
        return new String(entry.key(), StandardCharsets.UTF_8);
    }

    /** Reads a page for a caller that may need few entries. */
    CompletableFuture<ClusterPage> readForCaller(boolean isFirstPage) {
        partRecordsMax = isFirstPage && KeyGroups.of(prefix) != null ? FIRST_GROUP_RECORDS : 0;
        return read();
    }

    CompletableFuture<ClusterPage> read() {
        // start.finished() is the number of the slice's partitions that need no more reading.
        return lastPartition < firstPartition // an empty slice
                ? CompletableFuture.completedFuture(this)
                : readFrom(firstPartition + start.finished(), start.after());
    }

    private CompletableFuture<ClusterPage> readFrom(int partition, byte[] after) {
        return Objects.requireNonNullElseGet(prefetched.remove(partition), () -> scan(partition, after, NO_SHARE))
                .thenComposeAsync(
                        part -> addPart(partition, part), node.runtime().answers());
    }

    /** Requests one part. {@code shareBytes} limits the size of a read-ahead; other reads pass {@code NO_SHARE}. */
    private CompletableFuture<PartitionPage> scan(int partition, byte[] after, int shareBytes) {
        return node.requests()
                .scan(
                        new ScanRequest(
                                store, partition, prefix, after, detail, shareBytes, partRecordsMax, Optional.empty()),
                        plan);
    }

    /**
     * Requests the next partitions in parallel: as many as would fit in the page if they were the size of this one.
     * They may be much larger, so each gets a size limit, and the limits add up to twice the remaining space. A
     * partition that exceeds its limit is read again when the scan reaches it.
     */
    private void readAhead(int partition, int partEntries, long partBytes) {
        long partsThatFit = Math.min(
                (LocalPage.RECORDS_MAX - entries.size()) / (partEntries + 1),
                (LocalPage.BYTES_MAX - bytes) / (partBytes + 1));
        long end = Math.min(lastPartition, partition + Math.min(partsThatFit, window));
        for (int following = partition + 1; following <= end; following++) {
            int shareBytes = (int) (2 * (LocalPage.BYTES_MAX - bytes) / (end - partition));
            prefetched.put(following, scan(following, NONE, shareBytes));
        }
    }

    /** Adds a part to the page. Then reads the next part, or ends the page and records where the next one begins. */
    private CompletableFuture<ClusterPage> addPart(int partition, PartitionPage part) {
        long bytesBefore = bytes;
        window = Math.min(window + 1, PARTITIONS_AT_ONCE - 1);
        for (PartitionPage.Entry entry : part.entries()) {
            entries.add(entry);
            int size = entry.key().length + entry.read().set().encodedBytes();
            bytes += size;
            window = size > LARGE_RECORD_BYTES ? 0 : window;
        }
        // part.after() is the key after which this partition continues, or null if it has been read completely.
        int following = part.after() == null ? partition + 1 : partition;
        byte[] after = Objects.requireNonNullElse(part.after(), NONE);
        // Past the last partition, the scan is complete and next stays empty.
        if (following <= lastPartition) {
            boolean hasRoom = entries.size() < LocalPage.RECORDS_MAX && bytes < LocalPage.BYTES_MAX;
            long spentNanos = node.runtime().nanoTime() - startNanos;
            boolean hasTime = spentNanos < plan.timeoutNanos() / FILLING_DIVISOR;
            boolean fitsASecondTrip = isFirstPart && spentNanos < plan.timeoutNanos() / SECOND_TRIP_DIVISOR;
            if (prefetched.isEmpty() && following > partition && (hasTime || fitsASecondTrip)) {
                readAhead(partition, part.entries().size(), bytes - bytesBefore);
            }
            isFirstPart = false;
            // A scan of one partition returns one part per page. A prefetched part is used even if time is up.
            if (firstPartition < lastPartition && hasRoom && (hasTime || prefetched.containsKey(following))) {
                return readFrom(following, after);
            }
            next = new ScanPosition(start.slice(), start.slices(), following - firstPartition, window, after).bytes();
        }
        return CompletableFuture.completedFuture(this);
    }

    private int partitionOf(byte[] key) {
        return Ring.partition(Ring.position(key), node.services().partitions());
    }
}

package io.dynamo.core.embedded;

import io.dynamo.core.coordinator.LocalPage;
import io.dynamo.core.coordinator.PartitionPage;
import io.dynamo.core.coordinator.ReadPlan;
import io.dynamo.core.node.NodeCore;
import io.dynamo.core.ring.Ring;
import io.dynamo.core.wire.ReplicaProtocol.ScanRequest;
import io.dynamo.core.wire.ReplicaProtocol.ScanRequest.Detail;
import io.dynamo.internal.store.ScanPosition;
import io.dynamo.spi.KeyGroups;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Gathers one page of a scan from the pages of partitions. A scan within a group reads one page of one partition. Any
 * other scan visits the partitions in turn, until its page is full or an eighth of the timeout has passed.
 *
 * <p>A position between pages is a {@link ScanPosition}. Not thread-safe.
 */
final class ClusterPage {
    /** A page reads further partitions for the timeout divided by this. */
    private static final int FILLING_DIVISOR = 8;

    /** A page makes a second round trip if the first took less than the timeout divided by this. */
    private static final int SECOND_TRIP_DIVISOR = 3;

    private static final int PARTITIONS_AT_ONCE = 16;
    private static final int LARGE_RECORD_BYTES = LocalPage.BYTES_MAX / 4;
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
    private final int first;
    private final int last;
    private long bytes;
    // Grows with each partition, and starts again after a large record: a replica has to load one to learn its size.
    private int window;
    private boolean isFirstPart = true;
    // The first pages of the next partitions.
    private final Map<Integer, CompletableFuture<PartitionPage>> ahead = new TreeMap<>();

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
        int partitions = isGroup ? 1 : node.partitions();
        this.start = position.length > 0
                ? ScanPosition.parse(position, partitions)
                : new ScanPosition(0, 1, isGroup || after.length == 0 ? 0 : partitionOf(after), 0, after);
        this.window = start.window();
        this.first = isGroup ? partitionOf(prefix) : start.offset(partitions);
        this.last = first + start.size(partitions) - 1;
    }

    CompletableFuture<ClusterPage> read() {
        return last < first ? CompletableFuture.completedFuture(this) : gather(first + start.finished(), start.after());
    }

    private CompletableFuture<ClusterPage> gather(int partition, byte[] after) {
        return Objects.requireNonNullElseGet(ahead.remove(partition), () -> scan(partition, after, 0))
                .thenComposeAsync(part -> add(partition, part), node.runtime().answers());
    }

    private CompletableFuture<PartitionPage> scan(int partition, byte[] after, int shareBytes) {
        return node.scan(new ScanRequest(store, partition, prefix, after, detail, shareBytes), plan);
    }

    /**
     * Asks for the next partitions at once: as many as the page has room for, if they are like this one. They may be
     * much larger, so they share twice that room. A partition that exceeds its share is read again in its turn.
     */
    private void readAhead(int partition, int partEntries, long partBytes) {
        long room = Math.min(
                (LocalPage.RECORDS_MAX - entries.size()) / (partEntries + 1),
                (LocalPage.BYTES_MAX - bytes) / (partBytes + 1));
        long end = Math.min(last, partition + Math.min(room, window));
        for (int following = partition + 1; following <= end; following++) {
            int shareBytes = (int) (2 * (LocalPage.BYTES_MAX - bytes) / (end - partition));
            ahead.put(following, scan(following, NONE, shareBytes));
        }
    }

    private CompletableFuture<ClusterPage> add(int partition, PartitionPage part) {
        long bytesBefore = bytes;
        window = Math.min(window + 1, PARTITIONS_AT_ONCE - 1);
        for (PartitionPage.Entry entry : part.entries()) {
            entries.add(entry);
            int size = entry.key().length + entry.read().set().encodedBytes();
            bytes += size;
            window = size > LARGE_RECORD_BYTES ? 0 : window;
        }
        int following = part.after() == null ? partition + 1 : partition;
        byte[] after = Objects.requireNonNullElse(part.after(), NONE);
        if (following <= last) {
            boolean hasRoom = entries.size() < LocalPage.RECORDS_MAX && bytes < LocalPage.BYTES_MAX;
            long spentNanos = node.runtime().nanoTime() - startNanos;
            boolean hasTime = spentNanos < plan.timeoutNanos() / FILLING_DIVISOR;
            boolean fitsASecondTrip = isFirstPart && spentNanos < plan.timeoutNanos() / SECOND_TRIP_DIVISOR;
            if (ahead.isEmpty() && following > partition && (hasTime || fitsASecondTrip)) {
                readAhead(partition, part.entries().size(), bytes - bytesBefore);
            }
            isFirstPart = false;
            if (first < last && hasRoom && (hasTime || ahead.containsKey(following))) {
                return gather(following, after);
            }
            next = new ScanPosition(start.slice(), start.slices(), following - first, window, after).bytes();
        }
        return CompletableFuture.completedFuture(this);
    }

    private int partitionOf(byte[] key) {
        return Ring.partition(Ring.position(key), node.partitions());
    }
}

package io.dynamo.core.coordinator;

import io.dynamo.core.peer.LaneServices;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.wire.ReplicaProtocol.GroupChangesResponse;
import io.dynamo.core.wire.ReplicaProtocol.GroupChangesResponse.Change;
import io.dynamo.spi.KeyGroups;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Keeps an in-memory log of this replica's recent commits under each watched prefix (ADR 0069). Any part of a log may be
 * discarded: a watch whose cursor is no longer in it gets a reset, and scans again.
 *
 * <p>Confined to the lane.
 */
final class ChangeLogs {
    // Both limits are per node, and apply to generous estimates of the heap.
    private static final int PREFIX_BYTES_MAX = 16 << 20;
    private static final int CHANGE_BYTES_MAX = 16 << 20;
    private static final int LOG_BYTES = 512;

    /** A watch that is further behind catches up sooner with a scan. */
    private static final int BEHIND_MAX = 1_024;

    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final LaneServices services;
    private final AtomicLong prefixBytes;
    private final RandomGenerator random;
    private final NavigableMap<byte[], Log> byPrefix = new TreeMap<>(Arrays::compareUnsigned);
    // The log of each entry on this lane, oldest entry first.
    private final Queue<Log> evictionOrder = new ArrayDeque<>();
    private long freeBytes;

    private record Entry(Change change, int wireBytes) {
        int heapBytes() {
            return 256 + 3 * wireBytes;
        }
    }

    /** The log of one prefix. It uses tree maps because they release their memory as they shrink. */
    static final class Log {
        /** The ids of the long polls that wait for the next entry, by order of arrival. */
        final Map<Long, Object> waiting = new TreeMap<>();

        private final NavigableMap<Long, Entry> entries = new TreeMap<>();
        private long generation = -1;
        long cursor;
        boolean wasUsed;

        /** Returns a page of the changes after a cursor, with each key once. */
        GroupChangesResponse since(long seen) {
            if (seen > cursor || seen < cursor - Math.min(entries.size(), BEHIND_MAX)) {
                return new GroupChangesResponse(cursor, true, List.of());
            }
            Map<String, Change> page = new LinkedHashMap<>();
            long reached = seen;
            int bytes = 0;
            for (Entry entry : entries.tailMap(seen, false).values()) {
                reached++;
                bytes += page.put(entry.change().key(), entry.change()) == null ? entry.wireBytes() : 0;
                if (bytes >= KeyGroups.CHANGE_PAGE_BYTES) {
                    break;
                }
            }
            return new GroupChangesResponse(reached, false, List.copyOf(page.values()));
        }
    }

    ChangeLogs(LaneServices services, AtomicLong prefixBytes, int lanes) {
        this.services = services;
        this.prefixBytes = prefixBytes;
        this.freeBytes = CHANGE_BYTES_MAX / lanes;
        this.random =
                services.runtime().random("change-logs-" + services.requests().number());
    }

    /** Returns the log of a prefix, and starts one if necessary. Returns null if the node has no room for another. */
    @Nullable
    Log open(StoredKey prefix) {
        Log log = byPrefix.get(prefix.bytes());
        if (log == null) {
            if (prefixBytes.get() >= PREFIX_BYTES_MAX) {
                return null;
            }
            log = new Log();
            byPrefix.put(prefix.bytes(), log);
            prefixBytes.addAndGet(LOG_BYTES + prefix.bytes().length);
            closeWhenIdle(prefix.bytes(), log);
        }
        long generation = services.node().stores().generation(prefix.store());
        if (log.generation != generation) {
            // A random leap invalidates the cursors of other logs, and those from before the store was dropped.
            log.generation = generation;
            log.cursor += random.nextLong(1L << 32, 1L << 52);
        }
        log.wasUsed = true;
        return log;
    }

    private void closeWhenIdle(byte[] prefix, Log log) {
        services.lane().schedule(IDLE_NANOS, () -> {
            if (log.wasUsed || !log.waiting.isEmpty()) {
                log.wasUsed = false;
                closeWhenIdle(prefix, log);
            } else {
                byPrefix.remove(prefix);
                prefixBytes.addAndGet(-LOG_BYTES - prefix.length);
            }
        });
    }

    /** Appends a commit to the log of each prefix of its key. A purge is left out, as it changes nothing for a reader. */
    void committed(StoredKey key, Consumer<Log> appended) {
        List<Log> logs = new ArrayList<>();
        Iterator<Map.Entry<byte[], Log>> candidates = downFrom(key.bytes());
        while (candidates.hasNext()) {
            Map.Entry<byte[], Log> candidate = candidates.next();
            int common = Arrays.mismatch(candidate.getKey(), key.bytes());
            if (common >= 0 && common < candidate.getKey().length) {
                // Every remaining prefix of the key is also a prefix of the common part.
                candidates = downFrom(Arrays.copyOf(key.bytes(), common));
            } else {
                logs.add(candidate.getValue());
            }
        }
        if (!logs.isEmpty()) {
            services.replica().read(key, (set, failure) -> {
                if (set != null && !set.isEmpty()) {
                    append(logs, key.key(), set, appended);
                }
            });
        }
    }

    private Iterator<Map.Entry<byte[], Log>> downFrom(byte[] key) {
        return byPrefix.headMap(key, true).descendingMap().entrySet().iterator();
    }

    private void append(List<Log> logs, byte[] key, VersionSet set, Consumer<Log> appended) {
        int dots = set.context().vector().size() + set.context().detached().size();
        Change change = new Change(new String(key, StandardCharsets.UTF_8), set.context(), set.highestTimestamp());
        Entry entry = new Entry(change, key.length + 32 * (1 + dots));
        for (Log log : logs) {
            log.entries.put(++log.cursor, entry);
            evictionOrder.add(log);
            freeBytes -= entry.heapBytes();
            while (freeBytes < 0) {
                Log oldest = evictionOrder.remove();
                freeBytes += oldest.entries.pollFirstEntry().getValue().heapBytes();
            }
            appended.accept(log);
        }
    }
}

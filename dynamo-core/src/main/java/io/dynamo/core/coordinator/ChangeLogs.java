package io.dynamo.core.coordinator;

import io.dynamo.core.peer.LaneServices;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.runtime.Lane;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.wire.ReplicaProtocol.GroupChangesResponse;
import io.dynamo.core.wire.ReplicaProtocol.GroupChangesResponse.Change;
import io.dynamo.spi.internal.KeyGroups;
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
 * Keeps an in-memory log of this replica's recent commits under each watched prefix (ADR 0069). Entries are numbered
 * consecutively, and the <em>cursor</em> of a watch is the number of the last entry that it has seen. Any part of a log
 * may be discarded: a watch whose cursor is no longer in the log gets a reset, and scans the prefix again.
 *
 * <p>Confined to one {@link Lane}.
 */
final class ChangeLogs {
    // The heap limits per node, for the logs themselves (LOG_BYTES each, plus the prefix) and for their entries.
    private static final int PREFIX_BYTES_MAX = 16 << 20;
    private static final int CHANGE_BYTES_MAX = 16 << 20;
    private static final int LOG_BYTES = 512;

    /** A watch that is more than this many entries behind gets a reset, because a scan catches up sooner. */
    private static final int BEHIND_MAX = 1_024;

    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final LaneServices services;
    private final AtomicLong prefixBytes;
    private final RandomGenerator random;
    private final NavigableMap<byte[], Log> byPrefix = new TreeMap<>(Arrays::compareUnsigned);
    // For each entry on this lane, oldest first, the log that holds it. Entries are evicted in this order.
    private final Queue<Log> evictionOrder = new ArrayDeque<>();
    private long freeBytes;

    private record Entry(Change change, int wireBytes) {
        int heapBytes() {
            return 256 + 3 * wireBytes; // a generous estimate
        }
    }

    /** The log of one prefix. It uses tree maps because they release their memory as they shrink. */
    static final class Log {
        /** The ids of the long polls that wait for the next entry, by order of arrival. */
        final Map<Long, Object> waiting = new TreeMap<>();

        private final NavigableMap<Long, Entry> entries = new TreeMap<>();
        // The store's generation when the log was last opened; -1 for a new log.
        private long generation = -1;
        long cursor; // the number of the newest entry
        boolean wasUsed; // since the last check for idleness

        /** Returns a page of the changes after a cursor, with each key once. */
        GroupChangesResponse since(long seen) {
            if (seen > cursor || seen < cursor - Math.min(entries.size(), BEHIND_MAX)) {
                return new GroupChangesResponse(cursor, /* isReset= */ true, List.of());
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
            return new GroupChangesResponse(reached, /* isReset= */ false, List.copyOf(page.values()));
        }
    }

    ChangeLogs(LaneServices services, AtomicLong prefixBytes, int lanes) {
        this.services = services;
        this.prefixBytes = prefixBytes;
        this.freeBytes = CHANGE_BYTES_MAX / lanes;
        this.random =
                services.runtime().random("change-logs-" + services.requests().laneNumber());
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
            // The log is new, or its store was dropped. A large random jump invalidates all earlier cursors.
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

    /** Appends a commit to the log of each prefix of its key. Skips the purge of a tombstone, which no reader sees. */
    void onCommit(StoredKey key, Consumer<Log> appended) {
        if (byPrefix.isEmpty()) {
            return;
        }
        List<Log> logs = new ArrayList<>();
        Iterator<Map.Entry<byte[], Log>> candidates = descendingFrom(key.bytes());
        while (candidates.hasNext()) {
            Map.Entry<byte[], Log> candidate = candidates.next();
            int common = Arrays.mismatch(candidate.getKey(), key.bytes());
            if (common >= 0 && common < candidate.getKey().length) {
                // The candidate is not a prefix of the key. Skip ahead: any other prefix lies within their common part.
                candidates = descendingFrom(Arrays.copyOf(key.bytes(), common));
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

    /** Iterates backwards over the prefixes that sort at or before a key, which include all prefixes of that key. */
    private Iterator<Map.Entry<byte[], Log>> descendingFrom(byte[] key) {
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

package io.dynamo.internal.top;

import io.dynamo.internal.top.KeyCounts.Count;
import io.dynamo.spi.internal.Hashes;
import io.dynamo.spi.internal.KeyObserver;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * Counts the calls of the busiest keys in bounded memory. Thread-safe.
 *
 * <p>This is the Space-Saving algorithm with eviction in bulk: a full table drops its less busy half. A key that enters
 * later may have been dropped before, so its count may be too low by the highest count that was dropped. Each eviction
 * that raises this bound by one discards at least {@code KEYS_MAX / 2} calls. The bound therefore never exceeds 1/1,024
 * of all calls, and every key with a larger share is listed.
 */
public final class KeyCounter implements KeyObserver {

    static final int KEYS_MAX = 2_048;

    /** A longer key is shortened, so that a full table takes at most about 2 MiB. */
    static final int KEY_CHARS_MAX = 512;

    private final Set<String> stores;
    private final Map<KeyCounts.Key, Tally> tallies = new LinkedHashMap<>();
    private long total;
    private long droppedMax;

    private static final class Tally {
        final long missedMax;
        long reads;
        long writes;

        Tally(long missedMax) {
            this.missedMax = missedMax;
        }

        long callsMax() {
            return missedMax + reads + writes;
        }
    }

    /** Creates a counter that ignores all other stores, or none if {@code stores} is empty. */
    public KeyCounter(Set<String> stores) {
        this.stores = stores;
    }

    @Override
    public void count(String store, String key, int reads, int writes) {
        if (stores.isEmpty() || stores.contains(store)) {
            add(
                    key.length() <= KEY_CHARS_MAX ? new KeyCounts.Key(store, key, /* hash= */ 0) : shorten(store, key),
                    reads,
                    writes);
        }
    }

    private static KeyCounts.Key shorten(String store, String key) {
        int end = Character.isLowSurrogate(key.charAt(KEY_CHARS_MAX)) ? KEY_CHARS_MAX - 1 : KEY_CHARS_MAX;
        long hash = ByteBuffer.wrap(Hashes.md5().digest(key.getBytes(StandardCharsets.UTF_8)))
                .getLong();
        return new KeyCounts.Key(store, key.substring(0, end), hash | 1);
    }

    private synchronized void add(KeyCounts.Key key, int reads, int writes) {
        Tally tally = tallies.get(key);
        if (tally == null) {
            if (tallies.size() == KEYS_MAX) {
                dropLessBusyHalf();
            }
            tally = new Tally(droppedMax);
            tallies.put(key, tally);
        }
        tally.reads += reads;
        tally.writes += writes;
        total += (long) reads + writes;
    }

    private void dropLessBusyHalf() {
        long median =
                tallies.values().stream().mapToLong(Tally::callsMax).sorted().toArray()[KEYS_MAX / 2];
        tallies.values().removeIf(tally -> tally.callsMax() <= median);
        droppedMax = median;
    }

    /** Returns the counts so far. */
    public synchronized KeyCounts counts() {
        return new KeyCounts(
                tallies.entrySet().stream()
                        .map(entry -> new Count(entry.getKey(), entry.getValue().reads, entry.getValue().writes))
                        .toList(),
                total,
                droppedMax);
    }
}

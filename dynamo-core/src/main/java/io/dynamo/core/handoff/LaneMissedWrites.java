package io.dynamo.core.handoff;

import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.runtime.Lane;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Remembers which primary replicas have not acknowledged a write for which no other node could store a hint. It keeps
 * only keys and node ids, in memory: the current record is read from disk when it is sent. Each {@link Lane} has one
 * instance, which is confined to it.
 */
final class LaneMissedWrites {

    /** Approximate memory of an entry, without its key. */
    private static final long ENTRY_BYTES = 200;

    private final MissedWrites nodeTotals;
    private final NavigableMap<byte[], MissedWrite> missedWrites = new TreeMap<>(Arrays::compareUnsigned);
    private final Map<String, Integer> byTarget = new TreeMap<>();
    private long lastNumber;
    private Runnable onFirst = () -> {};

    /**
     * A record whose latest write some primaries have missed.
     *
     * @param targets the node ids of these primaries, sorted
     * @param number a sequence number, renewed whenever another write of the key is missed
     */
    record MissedWrite(StoredKey key, List<String> targets, long number) {}

    LaneMissedWrites(MissedWrites nodeTotals) {
        this.nodeTotals = nodeTotals;
    }

    /** Sets a task that runs when the first missed write is recorded after there was none. */
    void whenNotEmpty(Runnable task) {
        onFirst = task;
    }

    int count() {
        return missedWrites.size();
    }

    int countFor(String target) {
        return byTarget.getOrDefault(target, 0);
    }

    /** Returns whether a node other than these has missed a write. */
    boolean isAnyForNonMember(Set<String> members) {
        return byTarget.entrySet().stream()
                .anyMatch(entry -> entry.getValue() > 0 && !members.contains(entry.getKey()));
    }

    /** Records a missed write, unless there is no room. */
    void add(StoredKey key, List<String> targets) {
        MissedWrite before = missedWrites.get(key.bytes());
        List<String> known = before == null ? List.of() : before.targets();
        if (before == null && !nodeTotals.reserve(size(key))) {
            return;
        }
        TreeSet<String> union = new TreeSet<>(known);
        union.addAll(targets);
        List<String> newTargets =
                union.stream().filter(target -> !known.contains(target)).toList();
        newTargets.forEach(target -> count(target, 1));
        boolean isFirst = missedWrites.isEmpty();
        missedWrites.put(key.bytes(), new MissedWrite(key, List.copyOf(union), ++lastNumber));
        if (isFirst) {
            onFirst.run();
        }
    }

    /** Removes a primary that has acknowledged the record or no longer needs it; returns whether it was listed. */
    boolean remove(StoredKey key, String target) {
        MissedWrite before = missedWrites.get(key.bytes());
        if (before == null || !before.targets().contains(target)) {
            return false;
        }
        count(target, -1);
        List<String> rest =
                before.targets().stream().filter(one -> !one.equals(target)).toList();
        if (rest.isEmpty()) {
            missedWrites.remove(key.bytes());
            nodeTotals.release(size(key));
        } else {
            missedWrites.put(key.bytes(), new MissedWrite(key, rest, before.number()));
        }
        return true;
    }

    boolean isLatest(StoredKey key, long number) {
        MissedWrite missed = missedWrites.get(key.bytes());
        return missed != null && missed.number() == number;
    }

    /** Returns the first entry after a position that one of these primaries missed; null if there is none. */
    @Nullable
    MissedWrite next(byte[] position, Predicate<String> targets) {
        for (MissedWrite missed : missedWrites.tailMap(position, false).values()) {
            if (missed.targets().stream().anyMatch(targets)) {
                return missed;
            }
        }
        return null;
    }

    private void count(String target, int delta) {
        byTarget.merge(target, delta, Integer::sum);
        nodeTotals.addToCount(target, delta);
    }

    private static long size(StoredKey key) {
        return key.bytes().length + ENTRY_BYTES;
    }
}

package io.dynamo.server;

import io.dynamo.api.Entry;
import io.dynamo.internal.operation.TypedReadResult;
import io.dynamo.spi.internal.ByteStore.Sibling;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/** Keeps the largest of the scanned keys, and those with the most siblings. Its memory does not grow with the scan. */
final class LargestKeys {

    /** A key, with the number and total size of its stored values. */
    record Size(String store, String key, long bytes, int siblings) {}

    private static final Comparator<Size> LARGEST_FIRST = Comparator.comparingLong(Size::bytes)
            .reversed()
            .thenComparing(Size::store)
            .thenComparing(Size::key);

    private final int limit;
    private final NavigableSet<Size> byBytes = new TreeSet<>(LARGEST_FIRST);
    private final NavigableSet<Size> bySiblings =
            new TreeSet<>(Comparator.comparingInt(Size::siblings).reversed().thenComparing(LARGEST_FIRST));
    private long scanned;

    LargestKeys(int limit) {
        this.limit = limit;
    }

    void add(String store, Entry<byte[]> entry) {
        // Not siblings(), which merges the values of a record that has a concurrent delete.
        List<Sibling> values = ((TypedReadResult<?>) entry.read()).read.values();
        long bytes =
                values.stream().mapToLong(value -> value.bytes().remaining()).sum();
        Size size = new Size(store, entry.key(), bytes, values.size());
        keep(byBytes, size);
        if (size.siblings() > 1) {
            keep(bySiblings, size);
        }
        scanned++;
    }

    private void keep(NavigableSet<Size> ranking, Size size) {
        ranking.add(size);
        if (ranking.size() > limit) {
            ranking.removeLast();
        }
    }

    List<Size> largest() {
        return List.copyOf(byBytes);
    }

    List<Size> withMostSiblings() {
        return List.copyOf(bySiblings);
    }

    long scanned() {
        return scanned;
    }
}

package io.dynamo.testkit.internal;

import io.dynamo.spi.KeySpace;
import io.dynamo.spi.WriteBatch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The content of a virtual disk at one moment: a sorted map for each key space. */
public final class DiskImage {

    private final Map<KeySpace, NavigableMap<byte[], byte[]>> spaces = new EnumMap<>(KeySpace.class);
    private long commits;

    DiskImage() {
        for (KeySpace space : KeySpace.values()) {
            spaces.put(space, new TreeMap<>(Arrays::compareUnsigned));
        }
    }

    public DiskImage copy() {
        DiskImage copy = new DiskImage();
        spaces.forEach((space, entries) -> copy.map(space).putAll(entries));
        copy.commits = commits;
        return copy;
    }

    /** Returns the number of batches applied so far. Of two images of a disk, the older one has fewer commits. */
    long commits() {
        return commits;
    }

    public void apply(WriteBatch batch) {
        commits++;
        for (WriteBatch.Change change : batch.changes()) {
            NavigableMap<byte[], byte[]> map = map(change.space());
            byte[] value = change.value();
            if (value != null) {
                map.put(change.key(), value);
            } else if (change.end() != null) { // a range deletion
                subMap(map, change.key(), change.end()).clear();
            } else {
                map.remove(change.key());
            }
        }
    }

    /** Returns a batch in which each range deletion is replaced by deletions of the keys now in that range. */
    WriteBatch expandRangeDeletes(WriteBatch batch) {
        if (batch.changes().stream().allMatch(change -> change.end() == null)) {
            return batch;
        }
        WriteBatch expanded = new WriteBatch();
        for (WriteBatch.Change change : batch.changes()) {
            if (change.end() == null) {
                expanded.changes().add(change);
            } else {
                range(change.space(), change.key(), change.end())
                        .forEach(entry -> expanded.delete(change.space(), entry.getKey()));
            }
        }
        return expanded;
    }

    public byte @Nullable [] get(KeySpace space, byte[] key) {
        return map(space).get(key);
    }

    /** Copies the entries from {@code from} up to, but excluding, {@code to}; to the end if {@code to} is null. */
    public List<Map.Entry<byte[], byte[]>> range(KeySpace space, byte[] from, byte @Nullable [] to) {
        List<Map.Entry<byte[], byte[]>> copy = new ArrayList<>();
        subMap(map(space), from, to).forEach((key, value) -> copy.add(Map.entry(key, value)));
        return copy;
    }

    private static NavigableMap<byte[], byte[]> subMap(
            NavigableMap<byte[], byte[]> map, byte[] from, byte @Nullable [] to) {
        if (to == null) {
            return map.tailMap(from, true);
        }
        return map.subMap(from, true, Arrays.compareUnsigned(from, to) > 0 ? from : to, false);
    }

    private NavigableMap<byte[], byte[]> map(KeySpace space) {
        return Objects.requireNonNull(spaces.get(space));
    }
}

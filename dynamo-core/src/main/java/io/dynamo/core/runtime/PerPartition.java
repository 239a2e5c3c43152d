package io.dynamo.core.runtime;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Maps partition numbers to values. Not thread-safe. Every request reads such a map, so it uses open addressing in flat
 * arrays, which avoids the cache misses of a table of objects.
 */
public final class PerPartition<V> {

    private static final int FREE = -1;

    private int[] numbers = {};
    private @Nullable Object[] values = {};
    private int used;

    public PerPartition() {}

    /** Returns the value of a partition, or null if there is none. */
    @SuppressWarnings("unchecked") // only put fills it
    public @Nullable V get(int partition) {
        return used == 0 ? null : (V) values[slot(partition)];
    }

    /** Stores the value of a partition, whose number must not be negative. */
    public void put(int partition, V value) {
        if (2 * used >= numbers.length) {
            grow();
        }
        int slot = slot(partition);
        if (numbers[slot] == FREE) {
            numbers[slot] = partition;
            used++;
        }
        values[slot] = value;
    }

    public void remove(int partition) {
        if (used > 0) {
            // Leave the slot assigned: there are few partitions, and this one may be added again.
            values[slot(partition)] = null;
        }
    }

    /** Returns the slot of a partition, or the one it would get. */
    private int slot(int partition) {
        int mask = numbers.length - 1;
        // The numbers in one map often have equal low bits, so use the high bits of a multiplicative (Fibonacci) hash.
        int slot = (partition * 0x9E3779B9) >>> Integer.numberOfLeadingZeros(mask);
        while (numbers[slot] != partition && numbers[slot] != FREE) {
            slot = slot + 1 & mask;
        }
        return slot;
    }

    private void grow() {
        int[] oldNumbers = numbers;
        @Nullable Object[] oldValues = values;
        numbers = new int[Math.max(8, 2 * oldNumbers.length)];
        values = new Object[numbers.length];
        Arrays.fill(numbers, FREE);
        for (int i = 0; i < oldNumbers.length; i++) {
            if (oldNumbers[i] != FREE) {
                int slot = slot(oldNumbers[i]);
                numbers[slot] = oldNumbers[i];
                values[slot] = oldValues[i];
            }
        }
    }
}

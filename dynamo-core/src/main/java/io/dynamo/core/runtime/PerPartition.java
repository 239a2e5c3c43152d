package io.dynamo.core.runtime;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A map from partition numbers to a lane's state for them. It is read for every request: open addressing in flat arrays
 * avoids the cache misses of a table of objects.
 */
public final class PerPartition<V> {

    private static final int FREE = -1;

    private int[] numbers = {};
    private @Nullable Object[] values = {};
    private int used;

    public PerPartition() {}

    /**
     * Returns the value of a partition.
     *
     * @return the value; null if there is none
     */
    @SuppressWarnings("unchecked") // only put fills it
    public @Nullable V get(int partition) {
        return used == 0 ? null : (V) values[slot(partition)];
    }

    /**
     * Stores the value of a partition.
     *
     * @param partition the partition's number, not negative
     */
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

    /** Removes the value of a partition. */
    public void remove(int partition) {
        if (used > 0) {
            // Keep the number: a lane has few partitions, and this one may come back.
            values[slot(partition)] = null;
        }
    }

    /** Returns the slot of a partition, or the one it would get. */
    private int slot(int partition) {
        int mask = numbers.length - 1;
        // Partition numbers of one lane are equal modulo the number of lanes: use the high bits of the product.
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

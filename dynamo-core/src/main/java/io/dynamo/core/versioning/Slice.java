package io.dynamo.core.versioning;

import java.util.Arrays;

/**
 * A read-only part of a byte array. It lets values and encoded sets stay in the record or message in which they
 * arrived, because copying them would cause most of a request's allocations.
 *
 * @param array the array; not to be changed
 * @param from the index of the first byte
 */
// The array is shared on purpose: values are copied at the edges of the library, never inside.
@SuppressWarnings("ArrayRecordComponent")
public record Slice(byte[] array, int from, int length) {

    /** Returns a slice of a whole array, which must not be changed afterwards. */
    public static Slice of(byte[] array) {
        return new Slice(array, 0, array.length);
    }

    /** Returns these bytes as an array, which must not be modified. It is a copy unless the slice is a whole array. */
    public byte[] bytes() {
        return length == array.length ? array : Arrays.copyOfRange(array, from, from + length);
    }

    @Override
    public boolean equals(Object other) {
        return this == other
                || (other instanceof Slice that
                        && Arrays.equals(array, from, from + length, that.array, that.from, that.from + that.length));
    }

    @Override
    public int hashCode() {
        int hash = 1;
        for (int i = from; i < from + length; i++) {
            hash = 31 * hash + array[i];
        }
        return hash;
    }

    @Override
    public String toString() {
        return length + "B";
    }
}

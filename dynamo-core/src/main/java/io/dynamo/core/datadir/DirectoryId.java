package io.dynamo.core.datadir;

import java.nio.ByteBuffer;

/** Identifies a data directory by 128 random bits, chosen at its first use. Ids sort like their unsigned bytes. */
public record DirectoryId(long high, long low) implements Comparable<DirectoryId> {

    public static final int BYTES = 16;

    /**
     * Reads an id from its bytes.
     *
     * @throws IllegalArgumentException if the length is wrong
     */
    public static DirectoryId of(byte[] bytes) {
        if (bytes.length != BYTES) {
            throw new IllegalArgumentException("a directory id has " + BYTES + " bytes, not " + bytes.length);
        }
        return readFrom(ByteBuffer.wrap(bytes));
    }

    public static DirectoryId readFrom(ByteBuffer in) {
        return new DirectoryId(in.getLong(), in.getLong());
    }

    public byte[] bytes() {
        return ByteBuffer.allocate(BYTES).putLong(high).putLong(low).array();
    }

    public void writeTo(ByteBuffer out) {
        out.putLong(high).putLong(low);
    }

    @Override
    public int compareTo(DirectoryId other) {
        int order = Long.compareUnsigned(high, other.high);
        return order != 0 ? order : Long.compareUnsigned(low, other.low);
    }
}

package io.dynamo.core.wire;

/**
 * One part of a message that is longer than a frame. All parts except the last have the same length, so they cannot
 * overlap.
 *
 * @param transfer the checksum of the message, which identifies it among those of its sender; a message that is sent
 *     again has the same checksum and completes the parts that have arrived
 * @param index the number of this part, from 0
 * @param count the number of parts
 * @param total the length of the message in bytes
 * @param timeoutMicros how long the sender waits for the response to a request; not part of the message, whose bytes
 *     are the same each time it is sent
 * @param piece the bytes of this part
 */
@SuppressWarnings("ArrayRecordComponent") // never modified or compared
public record Chunk(long transfer, int index, int count, int total, long timeoutMicros, byte[] piece)
        implements Message {

    public Chunk {
        boolean isPlaced = count >= 1 && index >= 0 && index < count && total >= count;
        if (!isPlaced || offsetOf(count - 1, count, total) >= total) {
            throw new IllegalArgumentException("chunk " + index + " of " + count + " of " + total + " bytes");
        }
        long due = lengthOf(index, count, total);
        if (piece.length != due) {
            throw new IllegalArgumentException("chunk " + index + " of " + count + " of " + total + " bytes has "
                    + piece.length + " bytes; expected " + due);
        }
    }

    /** Returns the offset of a part in the message. */
    public static long offsetOf(int index, int count, int total) {
        return (long) index * ((total - 1) / count + 1);
    }

    private static long lengthOf(int index, int count, int total) {
        return (index == count - 1 ? total : offsetOf(index + 1, count, total)) - offsetOf(index, count, total);
    }
}

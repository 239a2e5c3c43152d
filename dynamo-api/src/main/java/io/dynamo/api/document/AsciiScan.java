package io.dynamo.api.document;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * Recognizes text that needs neither decoding nor escaping, eight bytes at a time.
 *
 * <p><b>Internal:</b> only the modules of this library use it, and any release may change it.
 *
 * @hidden
 */
public final class AsciiScan {
    private static final VarHandle WORDS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long ONES = 0x0101_0101_0101_0101L;
    private static final long HIGH_BITS = 0x8080_8080_8080_8080L;

    private AsciiScan() {}

    /** {@return whether a range is ASCII without control characters, and lacks the two given characters} */
    public static boolean isPlain(byte[] bytes, int from, int to, char a, char b) {
        long found = 0;
        int i = from;
        for (; i < to && i + Long.BYTES <= bytes.length; i += Long.BYTES) {
            // A borrow only affects later bytes, so those beyond the range can be masked out.
            long inRange = to - i >= Long.BYTES ? -1 : (1L << (Byte.SIZE * (to - i))) - 1;
            found |= flags((long) WORDS.get(bytes, i), a, b) & inRange;
        }
        for (; i < to; i++) {
            found |= flags(bytes[i], a, b) & 0xff;
        }
        return (found & HIGH_BITS) == 0;
    }

    /** Sets the high bit of the first byte that is not plain. Subtracting from a smaller byte sets it. */
    private static long flags(long word, char a, char b) {
        return word | (word - ' ' * ONES) | ((word ^ (a * ONES)) - ONES) | ((word ^ (b * ONES)) - ONES);
    }
}

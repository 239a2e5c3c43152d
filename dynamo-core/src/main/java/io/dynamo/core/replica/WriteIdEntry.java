package io.dynamo.core.replica;

import io.dynamo.api.WriteId;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.Actor;
import io.dynamo.core.versioning.Dot;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Stores the {@link Dot} of a write under its {@link WriteId}: {@code [partition][time][random][store] -> [dot][hash]}.
 * So the expired entries of a partition form one range of keys.
 *
 * @param keyHash the hash of the record's key, so that no erased key stays here; before directory format 5, that key
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record WriteIdEntry(Dot dot, byte[] keyHash) {

    private static final int KEY_BYTES = Short.BYTES + 2 * Long.BYTES;
    private static final int DOT_BYTES = 4 * Long.BYTES;

    // A ByteBuffer would be allocated for each write.
    private static final VarHandle SHORT = MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    static WriteIdEntry of(Dot dot, StoredKey key) {
        byte[] hash = new byte[Long.BYTES];
        LONG.set(hash, 0, key.treePosition());
        return new WriteIdEntry(dot, hash);
    }

    /** Converts an entry from before directory format 5. */
    public static byte[] withHashedKey(byte[] stored) {
        WriteIdEntry old = decode(stored);
        return of(old.dot, StoredKey.parse(old.keyHash)).encode();
    }

    /** Returns whether the write was made to a key of this entry's store. */
    boolean isFor(StoredKey key) {
        return Arrays.equals(keyHash, of(dot, key).keyHash) || Arrays.equals(keyHash, key.bytes());
    }

    static byte[] key(int partition, WriteId id, String store) {
        byte[] bytes = after(KEY_BYTES, store.getBytes(StandardCharsets.UTF_8));
        SHORT.set(bytes, 0, (short) partition);
        LONG.set(bytes, Short.BYTES, id.epochMillis());
        LONG.set(bytes, Short.BYTES + Long.BYTES, id.random());
        return bytes;
    }

    byte[] encode() {
        byte[] bytes = after(DOT_BYTES, keyHash);
        LONG.set(bytes, 0, dot.actor().incarnationHigh());
        LONG.set(bytes, Long.BYTES, dot.actor().incarnationLow());
        LONG.set(bytes, 2 * Long.BYTES, dot.actor().number());
        LONG.set(bytes, 3 * Long.BYTES, dot.counter());
        return bytes;
    }

    private static byte[] after(int freeBytes, byte[] tail) {
        byte[] bytes = new byte[freeBytes + tail.length];
        System.arraycopy(tail, 0, bytes, freeBytes, tail.length);
        return bytes;
    }

    static WriteIdEntry decode(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        Actor actor = new Actor(in.getLong(), in.getLong(), in.getLong());
        return new WriteIdEntry(new Dot(actor, in.getLong()), Arrays.copyOfRange(bytes, DOT_BYTES, bytes.length));
    }
}

package io.dynamo.core.replica;

import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.Actor;
import io.dynamo.core.versioning.Slice;
import io.dynamo.core.versioning.VersionSetCodec;
import io.dynamo.spi.StorageException;
import io.dynamo.spi.internal.Hashes;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/**
 * Encodes records for the storage engine: {@code [format 1][CRC32C of the rest][has own actor][actor, 24 bytes][version
 * set]}. The checksum does not rely on the engine: a corrupt record must be an error, never "not found".
 */
public final class RecordCodec {

    private static final byte FORMAT = 1;
    /** The size of the format number and the checksum, with which both records and hints begin. */
    static final int HEADER = 1 + Integer.BYTES;

    private static final int ACTOR = 3 * Long.BYTES;
    private static final byte[] NO_HINT = {};
    // A ByteBuffer would be allocated for each record.
    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private RecordCodec() {}

    static byte[] encode(StoredRecord record) {
        return encode(FORMAT, NO_HINT, record);
    }

    /** Encodes a record with the bytes of its hint after the header. */
    static byte[] encode(byte format, byte[] hint, StoredRecord record) {
        Actor own = record.own();
        int at = HEADER + hint.length;
        byte[] bytes = record.set().encodedAfter(at + ownActorBytes(own));
        bytes[0] = format;
        System.arraycopy(hint, 0, bytes, HEADER, hint.length);
        if (own != null) {
            bytes[at++] = 1;
            LONG.set(bytes, at, own.incarnationHigh());
            LONG.set(bytes, at + Long.BYTES, own.incarnationLow());
            LONG.set(bytes, at + 2 * Long.BYTES, own.number());
        }
        INT.set(bytes, 1, checksum(bytes));
        return bytes;
    }

    /**
     * Decodes a record.
     *
     * @throws StorageException if it is corrupt
     */
    public static StoredRecord decode(StoredKey key, byte[] bytes) {
        try {
            checkHeader(FORMAT, bytes);
            return decode(bytes, HEADER, Hint.NONE);
        } catch (RuntimeException e) {
            throw StorageException.damage(
                    "the stored record of " + key + " is corrupt (" + e.getMessage() + "); it is not served", e);
        }
    }

    /** Decodes the own actor and the version set, which begin at an offset. */
    static StoredRecord decode(byte[] bytes, int at, Hint hint) {
        Actor own = bytes[at] == 0
                ? null
                : new Actor((long) LONG.get(bytes, at + 1), (long) LONG.get(bytes, at + 1 + Long.BYTES), (long)
                        LONG.get(bytes, at + 1 + 2 * Long.BYTES));
        int from = at + ownActorBytes(own);
        return new StoredRecord(VersionSetCodec.decode(new Slice(bytes, from, bytes.length - from)), own, hint);
    }

    static void checkHeader(byte format, byte[] bytes) {
        if (bytes.length <= HEADER || bytes[0] != format || (int) INT.get(bytes, 1) != checksum(bytes)) {
            throw new IllegalArgumentException("wrong format or checksum");
        }
    }

    static int ownActorBytes(@Nullable Actor own) {
        return own == null ? 1 : 1 + ACTOR;
    }

    static int checksum(byte[] bytes) {
        return (int) Hashes.crc32c(bytes, HEADER, bytes.length);
    }
}

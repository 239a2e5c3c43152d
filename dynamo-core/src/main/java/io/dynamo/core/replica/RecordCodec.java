package io.dynamo.core.replica;

import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.Actor;
import io.dynamo.core.versioning.Slice;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.versioning.VersionSetCodec;
import io.dynamo.spi.StorageException;
import io.dynamo.spi.internal.Hashes;
import java.nio.ByteBuffer;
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

    private RecordCodec() {}

    static byte[] encode(StoredRecord record) {
        Actor own = record.own();
        ByteBuffer out =
                ByteBuffer.allocate(HEADER + ownActorBytes(own) + record.set().encodedBytes());
        out.put(FORMAT).putInt(0);
        writeOwnActor(out, own);
        record.set().putInto(out);
        return out.putInt(1, checksum(out.array())).array();
    }

    /**
     * Decodes a record.
     *
     * @throws StorageException if it is corrupt
     */
    public static StoredRecord decode(StoredKey key, byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        try {
            if (bytes.length < HEADER + 1 || in.get() != FORMAT || in.getInt() != checksum(bytes)) {
                throw new IllegalArgumentException("wrong format or checksum");
            }
            Actor own = readOwnActor(in);
            VersionSet set = VersionSetCodec.decode(new Slice(bytes, in.position(), in.remaining()));
            return new StoredRecord(set, own);
        } catch (RuntimeException e) {
            throw StorageException.damage(
                    "the stored record of " + key + " is corrupt (" + e.getMessage() + "); it is not served", e);
        }
    }

    static int ownActorBytes(@Nullable Actor own) {
        return own == null ? 1 : 1 + ACTOR;
    }

    static void writeOwnActor(ByteBuffer out, @Nullable Actor own) {
        out.put((byte) (own == null ? 0 : 1));
        if (own != null) {
            out.putLong(own.incarnationHigh()).putLong(own.incarnationLow()).putLong(own.number());
        }
    }

    static @Nullable Actor readOwnActor(ByteBuffer in) {
        return in.get() == 0 ? null : new Actor(in.getLong(), in.getLong(), in.getLong());
    }

    static int checksum(byte[] bytes) {
        return (int) Hashes.crc32c(bytes, HEADER, bytes.length);
    }
}

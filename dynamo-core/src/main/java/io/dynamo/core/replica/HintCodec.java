package io.dynamo.core.replica;

import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.Actor;
import io.dynamo.core.versioning.Slice;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.versioning.VersionSetCodec;
import io.dynamo.spi.StorageException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes hints for the storage engine: {@code [format 1][CRC32C of the rest][since, 8 bytes][number of
 * targets][length, node id]*}, then as in a record {@code [has own actor][actor, 24 bytes][version set]}.
 */
public final class HintCodec {

    private static final byte FORMAT = 1;

    private HintCodec() {}

    public static byte[] encode(StoredRecord record) {
        List<byte[]> targets = record.hint().targets().stream()
                .map(target -> target.getBytes(StandardCharsets.UTF_8))
                .toList();
        ByteBuffer out = ByteBuffer.allocate(size(record));
        out.put(FORMAT).putInt(0).putLong(record.hint().sinceMillis()).put((byte) targets.size());
        targets.forEach(target -> out.put((byte) target.length).put(target));
        RecordCodec.writeOwnActor(out, record.own());
        record.set().putInto(out);
        return out.putInt(1, RecordCodec.checksum(out.array())).array();
    }

    /** Returns the size of an encoded record. */
    public static int size(StoredRecord record) {
        int targetBytes = 0;
        for (String target : record.hint().targets()) {
            targetBytes += 1 + target.getBytes(StandardCharsets.UTF_8).length;
        }
        return RecordCodec.HEADER
                + Long.BYTES
                + 1
                + targetBytes
                + RecordCodec.ownActorBytes(record.own())
                + record.set().encodedBytes();
    }

    /**
     * Decodes a record with its hint.
     *
     * @throws StorageException if it is corrupt
     */
    public static StoredRecord decode(StoredKey key, byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        try {
            if (bytes.length <= RecordCodec.HEADER
                    || in.get() != FORMAT
                    || in.getInt() != RecordCodec.checksum(bytes)) {
                throw new IllegalArgumentException("wrong format or checksum");
            }
            long since = in.getLong();
            int count = in.get() & 0xff;
            List<String> targets = new ArrayList<>(count);
            for (int i = 0; i < count; i++) {
                byte[] target = new byte[in.get() & 0xff];
                in.get(target);
                targets.add(new String(target, StandardCharsets.UTF_8));
            }
            Actor own = RecordCodec.readOwnActor(in);
            VersionSet set = VersionSetCodec.decode(new Slice(bytes, in.position(), in.remaining()));
            return new StoredRecord(set, own, new Hint(targets, since));
        } catch (RuntimeException e) {
            throw new StorageException(
                    "the stored hint of " + key + " is corrupt (" + e.getMessage() + "); it is not delivered", e);
        }
    }
}

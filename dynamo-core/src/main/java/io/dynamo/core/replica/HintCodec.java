package io.dynamo.core.replica;

import io.dynamo.core.ring.StoredKey;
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
        Hint hint = record.hint();
        ByteBuffer out = ByteBuffer.allocate(size(hint));
        out.putLong(hint.sinceMillis()).put((byte) hint.targets().size());
        for (String target : hint.targets()) {
            byte[] id = target.getBytes(StandardCharsets.UTF_8);
            out.put((byte) id.length).put(id);
        }
        return RecordCodec.encode(FORMAT, out.array(), record);
    }

    /** Returns the size of an encoded record. */
    public static int size(StoredRecord record) {
        return RecordCodec.HEADER
                + size(record.hint())
                + RecordCodec.ownActorBytes(record.own())
                + record.set().encodedBytes();
    }

    private static int size(Hint hint) {
        int bytes = Long.BYTES + 1;
        for (String target : hint.targets()) {
            bytes += 1 + target.getBytes(StandardCharsets.UTF_8).length;
        }
        return bytes;
    }

    /**
     * Decodes a record with its hint.
     *
     * @throws StorageException if it is corrupt
     */
    public static StoredRecord decode(StoredKey key, byte[] bytes) {
        try {
            RecordCodec.checkHeader(FORMAT, bytes);
            ByteBuffer in = ByteBuffer.wrap(bytes).position(RecordCodec.HEADER);
            long since = in.getLong();
            int count = in.get() & 0xff;
            List<String> targets = new ArrayList<>(count);
            for (int i = 0; i < count; i++) {
                byte[] target = new byte[in.get() & 0xff];
                in.get(target);
                targets.add(new String(target, StandardCharsets.UTF_8));
            }
            return RecordCodec.decode(bytes, in.position(), new Hint(targets, since));
        } catch (RuntimeException e) {
            throw new StorageException(
                    "the stored hint of " + key + " is corrupt (" + e.getMessage() + "); it is not delivered", e);
        }
    }
}

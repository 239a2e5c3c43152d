package io.dynamo.core.replica;

import io.dynamo.api.WriteId;
import io.dynamo.core.versioning.Actor;
import io.dynamo.core.versioning.Dot;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Stores the {@link Dot} of a write under its {@link WriteId}: {@code [partition][time][random][store] -> [dot][key]}.
 * So the expired entries of a partition form one range of keys.
 *
 * @param key the engine's key of the record
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record WriteIdEntry(Dot dot, byte[] key) {

    private static final int KEY_BYTES = Short.BYTES + 2 * Long.BYTES;
    private static final int DOT_BYTES = 4 * Long.BYTES;

    static byte[] key(int partition, WriteId id, String store) {
        byte[] name = store.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(KEY_BYTES + name.length)
                .putShort((short) partition)
                .putLong(id.epochMillis())
                .putLong(id.random())
                .put(name)
                .array();
    }

    byte[] encode() {
        Actor actor = dot.actor();
        return ByteBuffer.allocate(DOT_BYTES + key.length)
                .putLong(actor.incarnationHigh())
                .putLong(actor.incarnationLow())
                .putLong(actor.number())
                .putLong(dot.counter())
                .put(key)
                .array();
    }

    static WriteIdEntry decode(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        Actor actor = new Actor(in.getLong(), in.getLong(), in.getLong());
        return new WriteIdEntry(new Dot(actor, in.getLong()), Arrays.copyOfRange(bytes, DOT_BYTES, bytes.length));
    }
}

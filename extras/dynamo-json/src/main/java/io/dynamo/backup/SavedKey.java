package io.dynamo.backup;

import io.dynamo.api.Codec;
import io.dynamo.api.Dynamo;
import io.dynamo.api.ReadResult;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.StoreMode;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** One key with its siblings: a line of a backup. */
record SavedKey(String store, String key, List<Value> values) {

    /**
     * One sibling.
     *
     * @param expires null for never
     */
    record Value(ByteBuffer bytes, @Nullable Instant expires) {}

    /** Returns the key without the values that have expired at a time. */
    SavedKey at(Instant now) {
        return new SavedKey(
                store,
                key,
                values.stream()
                        .filter(value -> value.expires == null || value.expires.isAfter(now))
                        .toList());
    }

    static List<Value> values(ReadResult<byte[]> read) {
        return IntStream.range(0, read.siblings().size())
                .mapToObj(i -> new Value(
                        ByteBuffer.wrap(read.siblings().get(i)),
                        read.expiresAt(i).orElse(null)))
                .distinct()
                .toList();
    }

    /** Opens a store as bytes, whatever its application stores there. */
    static Store<byte[]> open(Dynamo dynamo, String store, StoreMode mode) {
        return dynamo.store(
                store, Codec.bytes(), mode == StoreMode.LWW ? Reconciler.lastWriteWins() : Reconciler.siblings());
    }
}

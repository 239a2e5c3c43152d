package io.dynamo.backup;

import io.dynamo.api.Codec;
import io.dynamo.api.Dynamo;
import io.dynamo.api.Entry;
import io.dynamo.api.LimitExceededException;
import io.dynamo.api.Option;
import io.dynamo.api.ReadResult;
import io.dynamo.api.Reconciler;
import io.dynamo.api.admin.RestoreLimits;
import io.dynamo.api.admin.StoreMode;
import io.dynamo.api.document.Document;
import io.dynamo.internal.operation.TombstoneMetadata;
import io.dynamo.internal.store.TypedStore;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One key with its siblings: a line of a backup. */
record SavedKey(String store, String key, List<Value> values) {

    /**
     * One sibling.
     *
     * @param expires null for never
     */
    record Value(ByteBuffer bytes, @Nullable Instant expires) {}

    /** Returns the key as a read at a time would find it: its values expire together, with the last of them. */
    SavedKey at(Instant now) {
        Instant end = values.isEmpty() ? null : end(values);
        List<Value> live = end == null || end.isAfter(now) ? values : List.of();
        return new SavedKey(
                store, key, values(live.stream().map(value -> value.bytes().array()), end));
    }

    /**
     * Merges sibling documents, since one may still hold what another has removed. Leaves them unmerged if the result
     * is too large to restore.
     */
    static SavedKey of(String store, Entry<byte[]> entry, RestoreLimits limits) {
        List<Value> values = values(entry.read());
        Instant end = entry.read().expiresAt().orElse(null);
        if (values.size() > 1) {
            values = DocumentRestore.merge(values)
                    .map(merged -> List.of(new Value(ByteBuffer.wrap(Document.CODEC.encode(merged)), end)))
                    .orElse(values);
        }
        if (values.stream().anyMatch(value -> value.bytes.capacity() > limits.valueBytes())) {
            values = values(TombstoneMetadata.asSiblings(entry.read()), end);
        }
        return new SavedKey(store, entry.key(), values);
    }

    /** Throws what the cluster would throw at one of the writes, so that a key is restored whole or not at all. */
    void check(RestoreLimits limits) {
        checkSize("key", key.getBytes(StandardCharsets.UTF_8).length, limits.keyBytes());
        values.forEach(value -> checkSize("value", value.bytes.capacity(), limits.valueBytes()));
        limits.exceededBy(values.size(), bytes(values)).ifPresent(message -> {
            throw new LimitExceededException(message);
        });
    }

    private static void checkSize(String what, int bytes, int max) {
        if (bytes > max) {
            throw new LimitExceededException(
                    "a " + what + " of " + bytes + " bytes; limits." + what + " is " + max + " bytes");
        }
    }

    static long bytes(List<Value> values) {
        return values.stream().mapToLong(value -> value.bytes.capacity()).sum();
    }

    /** Returns when the last of some values expires. */
    static Option expiry(List<Value> values) {
        Instant last = end(values);
        return last == null ? Option.neverExpires() : Option.expiresAt(last);
    }

    static @Nullable Instant end(List<Value> values) {
        Instant last = Collections.max(values.stream()
                .map(value -> value.expires == null ? Instant.MAX : value.expires)
                .toList());
        return last.equals(Instant.MAX) ? null : last;
    }

    static List<Value> values(ReadResult<byte[]> read) {
        return values(read.siblings().stream(), read.expiresAt().orElse(null));
    }

    private static List<Value> values(Stream<byte[]> siblings, @Nullable Instant end) {
        return siblings.map(bytes -> new Value(ByteBuffer.wrap(bytes), end))
                .distinct()
                .toList();
    }

    /** Opens a store as bytes, whatever its application stores there. */
    static TypedStore<byte[]> open(Dynamo dynamo, String store, StoreMode mode) {
        return TypedStore.of(dynamo.store(
                store, Codec.bytes(), mode == StoreMode.LWW ? Reconciler.lastWriteWins() : Reconciler.siblings()));
    }
}

package io.dynamo.backup;

import io.dynamo.api.Codec;
import io.dynamo.api.Dynamo;
import io.dynamo.api.Entry;
import io.dynamo.api.LimitExceededException;
import io.dynamo.api.Option;
import io.dynamo.api.ReadResult;
import io.dynamo.api.Reconciler;
import io.dynamo.api.admin.StoreMode;
import io.dynamo.api.document.Document;
import io.dynamo.internal.operation.TombstoneMetadata;
import io.dynamo.internal.store.TypedStore;
import io.dynamo.spi.internal.RestoreLimits;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One key with its siblings: a line of a backup. */
record SavedKey(String store, String key, List<Value> values) {

    /** One sibling. {@code expires} is null if it never expires. */
    record Value(ByteBuffer bytes, @Nullable Instant expires) {}

    /** Returns the key as a read at {@code now} would find it. All siblings expire when the last one does. */
    SavedKey asOf(Instant now) {
        Instant expiresAt = values.isEmpty() ? null : latestExpiry(values);
        List<Value> live = expiresAt == null || expiresAt.isAfter(now) ? values : List.of();
        return new SavedKey(
                store, key, values(live.stream().map(value -> value.bytes().array()), expiresAt));
    }

    /**
     * Converts a scanned entry. Sibling documents are merged, because one may still hold what another has removed. They
     * stay unmerged if the result would be too large to restore.
     */
    static SavedKey of(String store, Entry<byte[]> entry, RestoreLimits limits) {
        List<Value> values = values(entry.read());
        Instant expiresAt = entry.read().expiresAt().orElse(null);
        if (values.size() > 1) {
            values = DocumentRestore.merge(values)
                    .map(merged -> List.of(new Value(ByteBuffer.wrap(Document.CODEC.encode(merged)), expiresAt)))
                    .orElse(values);
        }
        if (values.stream().anyMatch(value -> value.bytes.capacity() > limits.valueBytes())) {
            // Too large: save the unmerged siblings, and the documents that tombstones keep as a record of removals.
            values = values(TombstoneMetadata.asSiblings(entry.read()), expiresAt);
        }
        return new SavedKey(store, entry.key(), values);
    }

    /** Returns the refusal if the key or a value is too large. The reader may have truncated such a one. */
    Optional<String> excess(RestoreLimits limits) {
        if (key.getBytes(StandardCharsets.UTF_8).length > limits.keyBytes()) {
            return Optional.of(excess("key", limits.keyBytes()));
        }
        return values.stream()
                .filter(value -> value.bytes.capacity() > limits.valueBytes())
                .findAny()
                .map(_ -> excess("value", limits.valueBytes()));
    }

    private static String excess(String what, int bytesMax) {
        return "a " + what + " of more than " + bytesMax + " bytes, which is limits." + what + " (NOT_APPLIED)";
    }

    /** Checks the limits of siblings before the first write, so that a key is restored completely or not at all. */
    void checkSiblings(RestoreLimits limits) {
        limits.exceededBy(values.size(), bytes(values)).ifPresent(message -> {
            throw new LimitExceededException(message);
        });
    }

    static long bytes(List<Value> values) {
        return values.stream().mapToLong(value -> value.bytes.capacity()).sum();
    }

    /** Returns the option that makes a write expire with the last of the values. */
    static Option expiryOption(List<Value> values) {
        Instant last = latestExpiry(values);
        return last == null ? Option.neverExpires() : Option.expiresAt(last);
    }

    /** Returns the latest expiry time of the values; null if one of them never expires. */
    static @Nullable Instant latestExpiry(List<Value> values) {
        Instant last = Collections.max(values.stream()
                .map(value -> value.expires == null ? Instant.MAX : value.expires)
                .toList());
        return last.equals(Instant.MAX) ? null : last;
    }

    static List<Value> values(ReadResult<byte[]> read) {
        return values(read.siblings().stream(), read.expiresAt().orElse(null));
    }

    private static List<Value> values(Stream<byte[]> siblings, @Nullable Instant expiresAt) {
        return distinct(siblings.map(bytes -> new Value(ByteBuffer.wrap(bytes), expiresAt)));
    }

    /** Drops duplicates. A single value is not hashed, because it may be far above the limit. */
    static List<Value> distinct(Stream<Value> values) {
        List<Value> all = values.toList();
        return all.size() < 2 ? all : all.stream().distinct().toList();
    }

    /** Opens a store for raw bytes, regardless of the type that the application stores in it. */
    static TypedStore<byte[]> open(Dynamo dynamo, String store, StoreMode mode) {
        return TypedStore.of(dynamo.store(
                store, Codec.bytes(), mode == StoreMode.LWW ? Reconciler.lastWriteWins() : Reconciler.siblings()));
    }
}

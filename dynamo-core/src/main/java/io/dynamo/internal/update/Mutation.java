package io.dynamo.internal.update;

import static io.dynamo.internal.operation.Operation.UNSTAMPED;

import io.dynamo.api.Expiry;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.WriteId;
import io.dynamo.api.document.Document;
import io.dynamo.api.document.Document.Dot;
import io.dynamo.api.document.DocumentValue;
import io.dynamo.spi.internal.ByteStore.Attempt;
import io.dynamo.spi.internal.ByteStore.Siblings;
import io.dynamo.spi.internal.ByteStore.Write;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Runs an update's function once, and builds the write that stores its result. It sends nothing, and each run of the
 * function needs a new instance.
 *
 * <p>For a plain value, the write is the encoded result with the context of the read. A {@link Document} is a CRDT, and
 * needs two more steps:
 *
 * <ul>
 *   <li><b>Stamping.</b> The changes that the function has made are still pending. Stamping gives them a dot, by which
 *       merges recognize them (see {@link LastDots}). This happens here, before the write is first sent, so that every
 *       retry sends the same bytes and an increment counts once.
 *   <li><b>Keeping the history.</b> A merge treats an entry as removed only if the other document has seen its dot and
 *       lacks it. A document that the function has built from scratch has seen nothing, so a merge with a concurrent
 *       update would bring the old content back. So the stored document is cleared, which keeps its record of seen
 *       dots, and the function's changes are replayed on it. For the same reason, a delete leaves the cleared document
 *       in its tombstone.
 * </ul>
 *
 * <p>Coalesced updates form a chain: each mutation starts from the {@link Changes} of the previous one, and replaces
 * their write. The new write keeps the id of the first, and its {@code sinceMillis} is the oldest of all stamps. A
 * coordinator refuses a write whose {@code sinceMillis} is below the low watermark (see {@link Compactor}). With only
 * the newest stamp, an older change in the same write could pass that check.
 *
 * <p>Nothing is written if the result equals the only stored version, no option sets an expiry, and all responding
 * replicas agree. Equal bytes alone are not enough: they may come from a failed write that has reached only one
 * replica, and the update would then report success for a value that no quorum has. The put of an equal record
 * stores its time only if the read may have missed a delete, which the put must overrule.
 */
final class Mutation<V> {
    private final StoreWriter<V> writer;
    private final String key;
    private final RequestOptions options;
    private final Changes before;
    // These two begin with the values of the earlier changes, and advance with each stamp.
    private @Nullable Dot dot;
    private long sinceMillis;
    private boolean isRemoval;
    private boolean isOnlyTime;

    /**
     * The result of one run of the function.
     *
     * @param value the stamped result; empty for a delete, which has no {@code encoded} bytes either
     * @param changes the earlier changes and this one
     * @param isNoOp whether the function has left nothing new to write
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Result<V>(Optional<V> value, byte @Nullable [] encoded, Changes changes, boolean isNoOp) {}

    Mutation(StoreWriter<V> writer, String key, RequestOptions options, Changes before) {
        this.writer = writer;
        this.key = key;
        this.options = options;
        this.before = before;
        this.dot = before.dot();
        this.sinceMillis = before.sinceMillis();
        this.isRemoval = !before.isEmpty() && before.write().isRemoval();
    }

    /** Runs the function on {@code current}, which is the decoded read with the earlier changes applied. */
    Result<V> apply(UnaryOperator<Optional<V>> change, DecodedRead<V> current) {
        Optional<V> returned =
                Objects.requireNonNull(change.apply(current.value()), "the function must not return null");
        CartRule.checkUpdate(current.value(), returned);

        WriteId id = writer.store.environment().newWriteId();
        Optional<V> value = DecodedRead.withDocument(
                returned,
                document ->
                        stamp(replaced(document, current).map(document::after).orElse(document), id));
        byte[] bytes = value.map(present -> encode(present, current)).orElse(null);
        // A document without a root reads as a missing key, so it is stored as a delete, unless its codec wraps it.
        boolean isRootless = bytes != null
                && Document.isEncoded(bytes)
                && value.get() instanceof DocumentValue<?> held
                && !held.document().exists();
        byte @Nullable [] encoded = isRootless ? null : bytes;
        if (isAlreadyStored(current.siblings(), encoded)) {
            return new Result<>(value, encoded, before, /* isNoOp= */ true);
        }

        byte[] tombstoneMetadata = value.isEmpty() ? tombstoneMetadata(current, id) : isRootless ? bytes : null;
        Write write = new Write(
                encoded,
                before.read().context(),
                expiry(current),
                before.isEmpty() ? id : before.write().id(),
                Attempt.FIRST,
                sinceMillis,
                tombstoneMetadata,
                /* isByKey= */ encoded != null || writer.isLastWriteWins(),
                isRemoval);
        return new Result<>(value, encoded, new Changes(before.read(), write, dot), /* isNoOp= */ false);
    }

    /**
     * Returns what the tombstone keeps of a document. If that has expired, the function has removed nothing, and the
     * remains are passed on as they are. Without them, the node would clear the document, and so delete its renewal.
     */
    private byte @Nullable [] tombstoneMetadata(DecodedRead<V> current, WriteId id) {
        return current.history()
                .map(history -> Document.CODEC.encode(stamp(history.clear(), id)))
                .or(() -> current.siblings().tombstoneMetadata().stream()
                        .max(Comparator.comparingInt(remains -> remains.length)))
                .orElse(null);
    }

    /**
     * Returns the cleared document on which a new one is built. A put also replaces an expired document. An update does
     * not, because its function would have kept the content if it had seen a concurrent renewal.
     */
    private Optional<Document> replaced(Document document, DecodedRead<V> current) {
        boolean isCreatingPut =
                current.value().isEmpty() && current.fullHistory().isPresent() && document.isPendingPut();
        Optional<Document> history = isCreatingPut ? current.fullHistory() : current.history();
        return history.map(Document::clear);
    }

    private byte[] encode(V value, DecodedRead<V> current) {
        byte[] bytes = writer.store.encode(key, value);
        return writer.store.codec() instanceof PreservingCodec<V> codec
                ? codec.preserve(
                        current.siblings().values().stream()
                                .map(sibling -> sibling.bytes())
                                .toList(),
                        bytes)
                : bytes;
    }

    private Document stamp(Document document, WriteId id) {
        Dot previous = dot != null ? dot : writer.lastDots.lastDot(key);
        Document.Stamped stamped = document.stamp(
                id,
                before.read().lowWatermarkMillis(),
                previous,
                writer.store.bytes().valueBytesMax());
        dot = stamped.dot();
        isRemoval |= stamped.removesParent();
        isOnlyTime = stamped.isOnlyTime();
        if (stamped.sinceMillis() != UNSTAMPED) {
            sinceMillis =
                    sinceMillis == UNSTAMPED ? stamped.sinceMillis() : Math.min(sinceMillis, stamped.sinceMillis());
        }
        return stamped.document();
    }

    /** A key keeps its expiry unless an option sets one. Null selects the store's setting. */
    private @Nullable Expiry expiry(DecodedRead<V> current) {
        if (options.expiry() != null) {
            return options.expiry();
        }
        if (current.value().isPresent()) {
            return before.isEmpty() ? Expiry.KEEP : before.write().expiry();
        }
        // The values that the read has seen may have been deleted since, by an earlier change or a concurrent call.
        return before.read().values().isEmpty() ? Expiry.KEEP : null;
    }

    private boolean isAlreadyStored(Siblings read, byte @Nullable [] encoded) {
        boolean isDelete = encoded == null;
        boolean isEqual = isDelete
                ? read.values().isEmpty()
                : read.values().size() == 1
                        && read.tombstoneMetadata().isEmpty()
                        && options.expiry() == null
                        && (ByteBuffer.wrap(encoded).equals(read.values().get(0).bytes())
                                || (isOnlyTime && !read.mayMissDelete()));
        return isEqual && read.isConverged();
    }
}

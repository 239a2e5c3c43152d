package io.dynamo.internal.update;

import io.dynamo.api.Expiry;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.WriteId;
import io.dynamo.api.document.Document;
import io.dynamo.api.document.Document.Dot;
import io.dynamo.internal.update.SharedWrite.State;
import io.dynamo.spi.ByteStore.Attempt;
import io.dynamo.spi.ByteStore.Siblings;
import io.dynamo.spi.ByteStore.Write;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Runs an update's function once, and builds the write that stores its result. Sends nothing. */
final class Mutation<V> {
    private final StoreWriter<V> writer;
    private final String key;
    private final RequestOptions options;
    private final State before;
    private @Nullable Dot dot;
    private long sinceMillis;

    /** {@code state} is the one from before if there is nothing new to write. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Result<V>(Optional<V> value, byte @Nullable [] encoded, State state) {}

    Mutation(StoreWriter<V> writer, String key, RequestOptions options, State before) {
        this.writer = writer;
        this.key = key;
        this.options = options;
        this.before = before;
        this.dot = before.dot();
        this.sinceMillis = before.write() == null ? 0 : before.write().sinceMillis();
    }

    Result<V> apply(UnaryOperator<Optional<V>> change, Snapshot<V> current) {
        Optional<V> pending =
                Objects.requireNonNull(change.apply(current.value()), "the function must not return null");
        CartRule.checkUpdate(current.value(), pending);
        WriteId id = writer.store.environment().newWriteId();
        Optional<Document> cleared = current.history().map(Document::clear);
        Optional<V> value = Snapshot.withDocument(
                pending, document -> stamp(cleared.map(document::after).orElse(document), id));
        byte[] encoded = value.map(writer.store::encode).orElse(null);
        if (isUnchanged(current.siblings(), encoded)) {
            return new Result<>(value, encoded, before);
        }
        byte[] tombstoneMetadata =
                encoded == null && cleared.isPresent() ? Document.CODEC.encode(stamp(cleared.get(), id)) : null;
        Write earlier = before.write();
        Expiry kept =
                earlier == null || current.value().isEmpty() ? current.read().expiry() : earlier.expiry();
        Expiry expiry = options.expiry() != null ? options.expiry() : kept;
        WriteId leader = earlier == null ? id : earlier.id();
        Write all = new Write(
                encoded, before.read().context(), expiry, leader, Attempt.FIRST, sinceMillis, tombstoneMetadata);
        return new Result<>(value, encoded, new State(before.read(), all, dot));
    }

    private Document stamp(Document document, WriteId id) {
        Dot last = dot != null ? dot : writer.documents.lastDot(key);
        Document.Stamped stamped = document.stamp(id, before.read().lowWatermarkMillis(), last);
        dot = stamped.dot();
        // The low watermark must not have passed any change of the write (ADR 0046).
        if (sinceMillis == 0 || (stamped.sinceMillis() != 0 && stamped.sinceMillis() < sinceMillis)) {
            sinceMillis = stamped.sinceMillis();
        }
        return stamped.document();
    }

    /** If the replicas disagree, the value may come from a failed write, which has not reached a quorum. */
    private boolean isUnchanged(Siblings read, byte @Nullable [] value) {
        boolean isEqual = value == null
                ? read.values().isEmpty()
                : read.values().size() == 1
                        && read.tombstoneMetadata().isEmpty()
                        && options.expiry() == null
                        && ByteBuffer.wrap(value).equals(read.values().get(0).bytes());
        return isEqual && read.isConverged();
    }
}

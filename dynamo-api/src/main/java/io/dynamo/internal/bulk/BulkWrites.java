package io.dynamo.internal.bulk;

import io.dynamo.api.Expiry;
import io.dynamo.api.Option;
import io.dynamo.api.WriteResult;
import io.dynamo.api.document.Document;
import io.dynamo.internal.operation.Failures;
import io.dynamo.internal.update.BatchWriter;
import io.dynamo.internal.update.StoreWriter;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Defines how the entries of a {@code putAll} are written, in a batch and on their own. */
final class BulkWrites {
    private BulkWrites() {}

    /** A value is encoded when it is taken from the stream, which may reuse the object. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Encoded<V>(V value, byte[] bytes) {}

    /** Writes each entry as a put. */
    record Puts<V>(
            StoreWriter<V> writer,
            BatchWriter<V> batches,
            @Nullable Expiry expiry) implements Bulk.Single<Encoded<V>, WriteResult> {
        @Override
        public CompletionStage<WriteResult> begin(String key, Encoded<V> entry, Option[] options) {
            return Failures.attempt(
                    () -> writer.put(key, entry.value, entry.bytes, options).start());
        }

        @Override
        public Bulk.@Nullable InBatch joinBatch(String key, Encoded<V> entry) {
            return Bulk.InBatch.of(batches.put(key, entry.bytes, expiry, head -> true), entry.bytes.length);
        }
    }

    /** Writes each entry as an update of a document. */
    record Updates(StoreWriter<Document> writer, BatchWriter<Document> batches)
            implements Bulk.Single<UnaryOperator<Optional<Document>>, Optional<Document>> {
        @Override
        public CompletionStage<Optional<Document>> begin(
                String key, UnaryOperator<Optional<Document>> change, Option[] options) {
            return Failures.attempt(() -> writer.change(key, change, options).start());
        }

        @Override
        public Bulk.@Nullable InBatch joinBatch(String key, UnaryOperator<Optional<Document>> change) {
            Document created;
            int bytes;
            try {
                created = change.apply(Optional.empty()).orElseThrow();
                // This stamp only measures the document. The real one needs the floor that the read returns.
                bytes = writer.store.encode(
                                created.stamp(writer.store.environment().newWriteId(), 0, null)
                                        .document())
                        .length;
            } catch (RuntimeException e) {
                return null; // The single update reports it.
            }
            return Bulk.InBatch.of(batches.create(key, created, bytes), bytes);
        }
    }
}

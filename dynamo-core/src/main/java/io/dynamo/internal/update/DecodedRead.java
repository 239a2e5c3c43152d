package io.dynamo.internal.update;

import io.dynamo.api.document.Document;
import io.dynamo.api.document.DocumentValue;
import io.dynamo.internal.operation.StoreHandle;
import io.dynamo.internal.operation.TombstoneMetadata;
import io.dynamo.internal.operation.TypedReadResult;
import io.dynamo.spi.internal.ByteStore.Siblings;
import io.dynamo.spi.internal.ExpiredDocument;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The decoded and merged result of a read, on which an update runs its function.
 *
 * @param history the key's document (CRDT), or the emptied one that a delete left in its tombstone; empty for plain
 *     values
 * @param fullHistory the same, but if the key has no value, merged with what remains of its expired documents
 */
record DecodedRead<V>(
        TypedReadResult<V> read, Optional<V> value, Optional<Document> history, Optional<Document> fullHistory) {
    static <V> DecodedRead<V> of(StoreHandle<V> store, String key, Siblings siblings) {
        TypedReadResult<V> read = new TypedReadResult<>(store, key, siblings);
        Optional<V> value = read.value();
        Optional<Document> history = value.orElse(null) instanceof DocumentValue<?> held
                ? Optional.of(held.document())
                : TombstoneMetadata.mergedDocument(siblings);
        boolean mayHaveExpired =
                value.isEmpty() && !siblings.tombstoneMetadata().isEmpty();
        return new DecodedRead<>(
                read, value, history, mayHaveExpired ? ExpiredDocument.mergeInto(history, siblings) : history);
    }

    Siblings siblings() {
        return read.read;
    }

    DecodedRead<V> mapDocument(UnaryOperator<Document> step) {
        Optional<Document> mapped = history.map(step);
        return new DecodedRead<>(
                read, withDocument(value, step), mapped, value.isPresent() ? mapped : fullHistory.map(step));
    }

    @SuppressWarnings("unchecked") // with returns the type it is declared on
    static <V> Optional<V> withDocument(Optional<V> value, UnaryOperator<Document> step) {
        return value.map(
                any -> any instanceof DocumentValue<?> held ? (V) held.with(step.apply(held.document())) : any);
    }
}

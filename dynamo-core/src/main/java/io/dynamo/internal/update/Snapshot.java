package io.dynamo.internal.update;

import io.dynamo.api.document.Document;
import io.dynamo.api.document.DocumentValue;
import io.dynamo.internal.operation.StoreHandle;
import io.dynamo.internal.operation.TombstoneMetadata;
import io.dynamo.internal.operation.TypedReadResult;
import io.dynamo.spi.ByteStore.Siblings;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The decoded result of a read.
 *
 * @param history the key's document, or the cleared one that a delete left in its tombstone
 */
record Snapshot<V>(TypedReadResult<V> read, Optional<V> value, Optional<Document> history) {
    static <V> Snapshot<V> of(StoreHandle<V> store, String key, Siblings siblings) {
        TypedReadResult<V> read = new TypedReadResult<>(store, key, siblings);
        Optional<V> value = read.value();
        Optional<Document> history = value.orElse(null) instanceof DocumentValue<?> held
                ? Optional.of(held.document())
                : TombstoneMetadata.seenBy(siblings);
        return new Snapshot<>(read, value, history);
    }

    Siblings siblings() {
        return read.read;
    }

    Snapshot<V> map(UnaryOperator<Document> step) {
        return new Snapshot<>(read, withDocument(value, step), history.map(step));
    }

    @SuppressWarnings("unchecked") // with returns the type it is declared on
    static <V> Optional<V> withDocument(Optional<V> value, UnaryOperator<Document> step) {
        return value.map(
                any -> any instanceof DocumentValue<?> held ? (V) held.with(step.apply(held.document())) : any);
    }
}

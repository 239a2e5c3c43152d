package io.dynamo.json;

import io.dynamo.api.BulkReadResult;
import io.dynamo.api.Entry;
import io.dynamo.api.ReadResult;
import io.dynamo.api.Store;
import io.dynamo.api.document.Document;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/** Reads the records of one class from documents, and turns a change of a record into changes of its document. */
final class RecordMapper<R extends Record> {
    private final String store;
    private final Class<R> type;
    private final Shape shape;
    private final JsonNode initial;

    @SuppressWarnings("unchecked") // records are final
    RecordMapper(String store, R initial) {
        this.store = store;
        this.type = (Class<R>) initial.getClass();
        this.shape = Shapes.of(type);
        this.initial = Jackson.MAPPER.valueToTree(initial);
        shape.checkInitial(type.getSimpleName(), this.initial);
    }

    /** Returns a new record, which shares nothing with others. */
    R read(String key, Document document) {
        // Other classes skip the fields that they lack. A counter among records is a mistake in the name of its store.
        if (type == Counters.Counter.class && !List.of("count").containsAll(document.children(""))) {
            throw new IllegalStateException(store + "/" + key + " is a record with the fields " + document.children("")
                    + ", not a counter: give the counters a store of their own");
        }
        try {
            return Jackson.MAPPER.readValue(Jackson.text(shape.read(document, "", initial)), type);
        } catch (JacksonException | IllegalArgumentException e) {
            throw new IllegalStateException(
                    store + "/" + key + " cannot be read as " + type.getSimpleName() + ": " + e.getMessage(), e);
        }
    }

    Optional<R> read(String key, ReadResult<Document> result) {
        return result.value().map(document -> read(key, document));
    }

    Map.Entry<String, R> read(Entry<Document> entry) {
        return Map.entry(entry.key(), read(entry.key(), entry.read()).orElseThrow());
    }

    Map<String, R> read(BulkReadResult<Document> result) {
        if (!result.failures().isEmpty()) {
            throw result.failures().values().iterator().next();
        }
        Map<String, R> found = new LinkedHashMap<>();
        result.reads().forEach((key, each) -> read(key, each).ifPresent(record -> found.put(key, record)));
        return found;
    }

    /** Returns the function for {@link Store#update}. */
    UnaryOperator<Optional<Document>> update(String key, UnaryOperator<R> change) {
        Objects.requireNonNull(change, "change");
        return stored -> Optional.of(change(key, stored.orElse(Document.EMPTY), change));
    }

    Document change(String key, Document stored, UnaryOperator<R> change) {
        R old = read(key, stored);
        // Before the function runs, which may change the record's collections in place.
        JsonNode before = Jackson.MAPPER.valueToTree(old);
        R next = Objects.requireNonNull(change.apply(old), "the function must not return null; call delete instead");
        Shape.Edit edit = new Shape.Edit(stored);
        shape.write(edit, "", before, Jackson.MAPPER.valueToTree(next));
        return edit.changed;
    }
}

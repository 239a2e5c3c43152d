package io.dynamo.json;

import io.dynamo.api.BulkReadResult;
import io.dynamo.api.Entry;
import io.dynamo.api.ReadResult;
import io.dynamo.api.Store;
import io.dynamo.api.ValueException;
import io.dynamo.api.document.Document;
import java.util.AbstractMap;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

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
        this.initial = toCheckedJson(initial);
        shape.checkInitial(type.getSimpleName(), this.initial);
        readable("(the initial record)", Document.EMPTY);
    }

    /** Returns a new record, which shares nothing with others. */
    R read(String key, Document document) {
        // Other classes skip the fields that they lack. A counter among records means that the store name is wrong.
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
        return entry(entry.key(), entry.read());
    }

    private Map.Entry<String, R> entry(String key, ReadResult<Document> found) {
        try {
            return Map.entry(key, read(key, found).orElseThrow());
        } catch (IllegalStateException | ValueException e) {
            return new Unreadable<>(key, e);
        }
    }

    /** A placeholder for an unreadable record in a result. Fails only when its value is asked for. */
    private record Unreadable<R>(String getKey, RuntimeException failure) implements Map.Entry<String, R> {
        @Override
        public R getValue() {
            throw failure;
        }

        @Override
        public R setValue(R value) {
            throw new UnsupportedOperationException();
        }
    }

    Map<String, R> read(Collection<String> keys, BulkReadResult<Document> result) {
        Map<String, Map.Entry<String, R>> found = new LinkedHashMap<>();
        for (String key : keys) {
            RuntimeException failure = result.failures().get(key);
            ReadResult<Document> read = result.reads().get(key);
            if (failure instanceof ValueException) {
                found.put(key, new Unreadable<>(key, failure));
            } else if (failure != null) {
                throw failure;
            } else if (read != null && !read.siblings().isEmpty()) {
                found.put(key, entry(key, read));
            }
        }
        Set<Map.Entry<String, R>> entries = Collections.unmodifiableSet(new LinkedHashSet<>(found.values()));
        return new AbstractMap<>() {
            @Override
            public Set<Map.Entry<String, R>> entrySet() {
                return entries;
            }

            @Override
            public boolean containsKey(Object key) {
                return found.containsKey(key);
            }

            @Override
            public @Nullable R get(Object key) {
                return found.containsKey(key) ? found.get(key).getValue() : null;
            }
        };
    }

    /** Returns the function for {@link Store#update}. */
    UnaryOperator<Optional<Document>> update(String key, UnaryOperator<R> change) {
        Objects.requireNonNull(change, "change");
        return stored -> Optional.of(change(key, stored.orElse(Document.EMPTY), change));
    }

    UnaryOperator<Optional<Document>> updateIfPresent(String key, UnaryOperator<R> change) {
        Objects.requireNonNull(change, "change");
        return stored -> stored.map(document -> change(key, document, change));
    }

    UnaryOperator<Optional<Document>> put(String key, R record) {
        JsonNode after = toCheckedJson(Objects.requireNonNull(record, "record"));
        return stored -> {
            Shape.Edit edit = new Shape.Edit(stored.orElse(Document.EMPTY), true);
            JsonNode before = MissingNode.getInstance();
            try {
                before = toJson(read(key, edit.stored));
            } catch (IllegalStateException | IllegalArgumentException unreadable) {
                edit.stored.children("").forEach(name -> edit.remove("", name));
            }
            return Optional.of(write(key, edit, before, after));
        };
    }

    Document change(String key, Document stored, UnaryOperator<R> change) {
        R old = read(key, stored);
        // Do this before calling the function, which may change the record's collections in place.
        JsonNode before = toJson(old);
        R next = Objects.requireNonNull(change.apply(old), "the function must not return null; call delete instead");
        return write(key, new Shape.Edit(stored, false), before, toCheckedJson(next));
    }

    private Document write(String key, Shape.Edit edit, JsonNode before, JsonNode after) {
        boolean replacesAll = Shapes.isWhole(type) && !Jackson.text(before).equals(Jackson.text(after));
        shape.write(edit, "", replacesAll ? MissingNode.getInstance() : before, after);
        return readable(key, edit.finish());
    }

    private JsonNode toJson(R record) {
        try {
            return Jackson.MAPPER.<JsonNode>valueToTree(record).asObject();
        } catch (JacksonException e) {
            throw new IllegalArgumentException(type.getSimpleName() + " cannot be stored: " + e.getMessage(), e);
        }
    }

    private JsonNode toCheckedJson(R record) {
        JsonNode json = toJson(record);
        R copy;
        try {
            copy = Jackson.MAPPER.readValue(Jackson.text(json), type);
        } catch (JacksonException unreadable) {
            return json; // The write refuses it, and can name the path.
        }
        Inventory.check(Jackson.MAPPER, type, record, copy);
        return json;
    }

    /** Reads what is about to be written. */
    private Document readable(String key, Document changed) {
        try {
            read(key, changed);
            return changed;
        } catch (IllegalStateException e) {
            throw new IllegalArgumentException("nothing is stored, because the new value of " + e.getMessage(), e);
        }
    }
}

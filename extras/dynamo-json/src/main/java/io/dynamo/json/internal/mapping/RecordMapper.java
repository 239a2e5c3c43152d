package io.dynamo.json.internal.mapping;

import io.dynamo.api.BulkReadResult;
import io.dynamo.api.DynamoException;
import io.dynamo.api.Entry;
import io.dynamo.api.ReadResult;
import io.dynamo.api.Store;
import io.dynamo.api.ValueException;
import io.dynamo.api.document.Document;
import io.dynamo.internal.update.ReturningPrevious;
import io.dynamo.spi.internal.FieldQuery;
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
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Converts between the records of one class and the {@link Document}s that store them. It adapts a {@link RecordReader}
 * and a {@link RecordWriter} to the calls of a store.
 */
public final class RecordMapper<R extends Record> {
    private final RecordReader<R> reader;
    private final RecordWriter<R> writer;
    private final String typeName;
    private final Map<String, IndexedField> indexed;

    /**
     * The clock orders concurrent appends to a list. The random numbers keep equal concurrent inserts distinct.
     *
     * @param bytesMax supplies {@code limits.value}
     */
    @SuppressWarnings("unchecked") // records are final
    public RecordMapper(String store, R initial, LongSupplier clockMillis, LongSupplier random, IntSupplier bytesMax) {
        Class<R> type = (Class<R>) initial.getClass();
        Shape.Fields shape = Shapes.of(type);
        RecordJson<R> json = new RecordJson<>(store, type);
        JsonNode initialJson = json.toCheckedTree(initial);
        shape.checkInitial(type.getSimpleName(), initialJson);
        this.typeName = type.getSimpleName();
        this.indexed = IndexedField.of(type, shape, initialJson);
        this.reader = new RecordReader<>(store, type, shape, initialJson);
        this.writer = new RecordWriter<>(json, shape, reader, new Edit.Settings(store, clockMillis, random, bytesMax));
    }

    /** Returns a new record, which shares nothing with others. */
    public R read(String key, Document document) {
        return reader.read(key, StoredNode.of(document, ""));
    }

    public Optional<R> read(String key, ReadResult<Document> result) {
        return result.value().map(document -> read(key, document));
    }

    public Map.Entry<String, R> read(Entry<Document> entry) {
        return entry(entry.key(), entry.read());
    }

    private Map.Entry<String, R> entry(String key, ReadResult<Document> found) {
        try {
            return Map.entry(key, read(key, found).orElseThrow());
        } catch (ValueException e) {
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

    public Map<String, R> read(Collection<String> keys, BulkReadResult<Document> result) {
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

    /** Returns the stored names of the fields that have {@code @Indexed}. */
    public List<String> indexedFields() {
        return indexed.values().stream().map(IndexedField::storedName).toList();
    }

    /**
     * Prepares the look-up of a value.
     *
     * @throws IllegalArgumentException if the field is not indexed, or cannot have this value
     */
    public Lookup lookup(String field, Object value) {
        IndexedField found = indexed.get(Objects.requireNonNull(field, "field"));
        if (found == null) {
            throw new IllegalArgumentException("field = " + DynamoException.escape(field) + "; allowed: a component of "
                    + typeName + " with @Indexed, "
                    + (indexed.isEmpty() ? "but it has none" : "one of " + indexed.keySet()));
        }
        return new Lookup(found, found.convert(Objects.requireNonNull(value, "value")));
    }

    /** Provides the query for one look-up, and selects the matching records among its candidates. */
    public final class Lookup {
        private final IndexedField field;
        private final Object value;
        private final FieldQuery query;

        private Lookup(IndexedField field, Object value) {
            this.field = field;
            this.value = value;
            this.query = field.query(value);
        }

        /** Returns the query; empty if every record is a candidate. */
        public Optional<FieldQuery> query() {
            return field.needsScan(query) ? Optional.empty() : Optional.of(query);
        }

        /** Returns a candidate if it matches. One that cannot be read is returned as by a scan, if its field may match. */
        public Optional<Map.Entry<String, R>> match(Entry<Document> candidate) {
            Map.Entry<String, R> entry = read(candidate);
            boolean isMatch =
                    entry instanceof Unreadable ? mayMatch(candidate) : field.matches(entry.getValue(), value);
            return isMatch ? Optional.of(entry) : Optional.empty();
        }

        private boolean mayMatch(Entry<Document> candidate) {
            try {
                return IndexedField.mayMatch(candidate.read().value().orElseThrow(), query);
            } catch (ValueException notADocument) {
                return false;
            }
        }
    }

    public Update update(String key, UnaryOperator<R> change) {
        return new Update(key, Objects.requireNonNull(change, "change"));
    }

    /** Provides the function for one call of {@link Store#update}, and the record that the call returns. */
    public final class Update {
        private final String key;
        private final UnaryOperator<R> change;
        // The record that the latest run of the function has produced; null if it has not run.
        private volatile @Nullable R lastRecord;

        private Update(String key, UnaryOperator<R> change) {
            this.key = key;
            this.change = change;
        }

        public Optional<Document> applyOrCreate(Optional<Document> stored) {
            return Optional.of(apply(stored.orElse(Document.EMPTY)));
        }

        /** Returns {@link #applyOrCreate} for a call that returns the document before the update. */
        public UnaryOperator<Optional<Document>> returningPrevious() {
            return new ReturningPrevious<>(this::applyOrCreate);
        }

        /** Returns the record that the function has received, before it could change that in place. */
        public R previous(Optional<Document> stored) {
            return read(key, stored.orElse(Document.EMPTY));
        }

        public Document apply(Document stored) {
            Written<R> written = writer.update(key, stored, change);
            lastRecord = written.record();
            return written.document();
        }

        /**
         * Returns the updated record. Decodes it if the function never ran, as when a retry resends an earlier write.
         */
        public R result(Document written) {
            R known = lastRecord;
            return known != null ? known : read(key, written);
        }
    }

    /** Checks and copies a record at once, and returns the function that stores it. */
    public UnaryOperator<Optional<Document>> put(String key, R record) {
        return writer.put(key, Objects.requireNonNull(record, "record"));
    }
}

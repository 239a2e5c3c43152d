package io.dynamo.json;

import io.dynamo.api.BulkReadResult;
import io.dynamo.api.Context;
import io.dynamo.api.Entry;
import io.dynamo.api.ReadResult;
import io.dynamo.api.Store;
import io.dynamo.api.ValueException;
import io.dynamo.api.document.Document;
import io.dynamo.api.document.Node;
import io.dynamo.internal.update.SizedChange;
import java.nio.charset.StandardCharsets;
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
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.exc.ValueInstantiationException;
import tools.jackson.databind.node.MissingNode;

/** Reads the records of one class from documents, and turns a change of a record into changes of its document. */
final class RecordMapper<R extends Record> {
    private final String store;
    private final Class<R> type;
    private final Shape shape;
    private final JsonNode initial;
    // What a missing key is read as.
    private final JsonNode missing;
    private final LongSupplier clockMillis;
    private final LongSupplier random;

    /**
     * Creates a mapper.
     *
     * @param clockMillis orders concurrent appends to a list
     * @param random names the elements that an update inserts into a list
     */
    @SuppressWarnings("unchecked") // records are final
    RecordMapper(String store, R initial, LongSupplier clockMillis, LongSupplier random) {
        this.random = random;
        this.store = store;
        this.clockMillis = clockMillis;
        this.type = (Class<R>) initial.getClass();
        this.shape = Shapes.of(type);
        this.initial = toCheckedJson(initial);
        shape.checkInitial(type.getSimpleName(), this.initial);
        this.missing = toJson(readBack("(the initial record)", Document.EMPTY));
    }

    /** Returns a new record, which shares nothing with others. */
    R read(String key, Document document) {
        return read(key, document.node(""));
    }

    private R read(String key, Node root) {
        // Other classes skip the fields that they lack. A counter among records means that the store name is wrong.
        if (type == Counters.Counter.class) {
            List<String> fields = root.children().stream().map(Node::name).toList();
            if (!List.of("count").containsAll(fields)) {
                throw new IllegalStateException(store + "/" + key + " is a record with the fields " + fields
                        + ", not a counter: give the counters a store of their own");
            }
        }
        try {
            return Jackson.MAPPER.readValue(text(root), type);
        } catch (ValueInstantiationException e) {
            checkRepairable(key, root);
            String problem = "concurrent changes may have merged into a value that the constructor of "
                    + e.getType().getRawClass().getSimpleName() + " rejects; to repair it, put a valid record;"
                    + " to prevent it, mark that type with @Whole, or move the check out of its constructor";
            throw unreadable(key, root, problem, e);
        } catch (JacksonException | IllegalArgumentException e) {
            throw mismatch(key, root, e);
        }
    }

    private String text(Node root) {
        StringBuilder json = new StringBuilder();
        shape.read(root, initial, json);
        return json.toString();
    }

    /** Refuses a record that is unreadable for any reason other than the constructor of a record. */
    private void checkRepairable(String key, Node root) {
        try {
            Rejections.SKIPPING.readValue(text(root), type);
        } catch (JacksonException | IllegalArgumentException e) {
            throw mismatch(key, root, e);
        }
    }

    private ValueException mismatch(String key, Node root, RuntimeException cause) {
        String problem = cause instanceof JacksonException e
                ? "/" + (e.getPath().isEmpty() ? "" : e.getPath().get(0).getPropertyName()) + " does not match its type"
                : cause.getMessage();
        String advice = "; another release may have stored it: to replace the record, delete it first";
        return unreadable(key, root, problem + advice, cause);
    }

    /** Omits the message of the cause, because Jackson and constructors quote the stored values. */
    private ValueException unreadable(String key, Node root, String problem, RuntimeException cause) {
        byte[] json = StoredForm.text(root, MissingNode.getInstance()).getBytes(StandardCharsets.UTF_8);
        return new ValueException(cannotRead(key) + problem, cause, Context.none(), List.of(json));
    }

    private String cannotRead(String key) {
        return store + "/" + key + " cannot be read as " + type.getSimpleName() + ": ";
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

    Update update(String key, UnaryOperator<R> change) {
        return new Update(key, Objects.requireNonNull(change, "change"));
    }

    /** Provides the function for one call of {@link Store#update}, and the record that the call returns. */
    final class Update {
        private final String key;
        private final UnaryOperator<R> change;
        private volatile @Nullable R last;

        private Update(String key, UnaryOperator<R> change) {
            this.key = key;
            this.change = change;
        }

        Optional<Document> applyOrCreate(Optional<Document> stored) {
            return Optional.of(apply(stored.orElse(Document.EMPTY)));
        }

        Document apply(Document stored) {
            Shape.Edit edit = new Shape.Edit(stored, false, clockMillis.getAsLong(), random);
            R old = read(key, edit.root());
            // Do this before calling the function, which may change the record's collections in place.
            JsonNode before = toJson(old);
            R next =
                    Objects.requireNonNull(change.apply(old), "the function must not return null; call delete instead");
            JsonNode after = toJson(next);
            R written = write(key, edit, before, after);
            try {
                Inventory.check(Jackson.MAPPER, type, next, written);
            } catch (IllegalArgumentException incomplete) {
                // A map omits its sums of 0 on purpose, so only an exact copy can prove a loss.
                checkCopy(next, after);
            }
            last = written;
            return edit.changed;
        }

        /** Reuses the record that was read back last. A retry that only repeats a write has none. */
        R result(Document written) {
            R known = last;
            return known != null ? known : read(key, written);
        }
    }

    UnaryOperator<Optional<Document>> put(String key, R record) {
        JsonNode after = toCheckedJson(Objects.requireNonNull(record, "record"));
        return new SizedChange<>(Jackson.text(after).length(), stored -> {
            Shape.Edit edit = new Shape.Edit(stored.orElse(Document.EMPTY), true, clockMillis.getAsLong(), random);
            JsonNode before;
            try {
                before = stored.isEmpty() ? missing : toJson(read(key, edit.root()));
            } catch (ValueException unreadable) {
                checkRepairable(key, edit.root());
                return Optional.of(repair(key, edit.changed, after));
            }
            Predicate<R> isGiven =
                    written -> written.equals(record) || toJson(written).equals(after);
            if (!isGiven.test(write(key, edit, before, after)) && stored.isPresent()) {
                // A constructor that corrects the stored fields can make a changed field look unchanged.
                Document repaired = repair(key, stored.get(), after);
                return Optional.of(isGiven.test(readBack(key, repaired)) ? repaired : edit.changed);
            }
            return Optional.of(edit.changed);
        });
    }

    /** Writes what differs from the stored fields themselves, not from the record that the constructor makes of them. */
    private Document repair(String key, Document stored, JsonNode after) {
        Shape.Edit edit = new Shape.Edit(stored, true, clockMillis.getAsLong(), random);
        edit.isRepair = true;
        write(key, edit, StoredForm.parse(text(edit.root())), after);
        return edit.changed;
    }

    /** Completes the edit, and returns the record that its document holds. */
    private R write(String key, Shape.Edit edit, JsonNode before, JsonNode after) {
        boolean replacesAll = Shapes.isWhole(type) && !Jackson.text(before).equals(Jackson.text(after));
        // Only the call that creates a record survives a concurrent delete, but every add to a counter does.
        if (type == Counters.Counter.class || !edit.changed.exists()) {
            edit.changed = edit.changed.renew("");
        }
        shape.write(edit, edit.root(), replacesAll ? MissingNode.getInstance() : before, after);
        return readBack(key, edit.finish());
    }

    private JsonNode toJson(R record) {
        try {
            JsonNode json = Jackson.MAPPER.valueToTree(record);
            if (!json.isObject()) {
                throw new IllegalArgumentException(type.getSimpleName() + " cannot be stored: it is not a JSON object");
            }
            return json;
        } catch (JacksonException e) {
            throw new IllegalArgumentException(type.getSimpleName() + " cannot be stored: " + e.getMessage(), e);
        }
    }

    private JsonNode toCheckedJson(R record) {
        JsonNode json = toJson(record);
        checkCopy(record, json);
        return json;
    }

    private void checkCopy(R record, JsonNode json) {
        R copy;
        try {
            copy = Jackson.MAPPER.readValue(Jackson.text(json), type);
        } catch (JacksonException unreadable) {
            return; // The write refuses it, and can name the path.
        }
        Inventory.check(Jackson.MAPPER, type, record, copy);
    }

    /** Reads what is about to be written. This runs the constructor on collections that were changed in place. */
    private R readBack(String key, Document changed) {
        try {
            return Jackson.MAPPER.readValue(text(changed.node("")), type);
        } catch (JacksonException | IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "nothing is stored, because the new value of " + cannotRead(key) + e.getMessage(), e);
        }
    }
}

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
import java.util.HashSet;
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
    private final Shape.Fields shape;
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
        this.missing = toJson(construct("(the initial record)", text(Document.EMPTY.node(""))));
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
            Edit edit = new Edit(stored, false, clockMillis.getAsLong(), random);
            R old = read(key, edit.root());
            // Do this before calling the function, which may change the record's collections in place.
            JsonNode before = toJson(old);
            R next =
                    Objects.requireNonNull(change.apply(old), "the function must not return null; call delete instead");
            JsonNode after = toJson(next);
            Written<R> written = write(key, edit, before, after);
            try {
                Inventory.check(Jackson.MAPPER, type, next, written.record, field -> false);
            } catch (IllegalArgumentException incomplete) {
                // A map omits its sums of 0 on purpose, so only an exact copy can prove a loss.
                checkCopy(next, after);
                checkAdditions(type.getSimpleName(), before, after, toJson(construct(key, Jackson.text(after))));
            }
            last = written.record;
            return written.document;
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
            Edit edit = new Edit(stored.orElse(Document.EMPTY), true, clockMillis.getAsLong(), random);
            JsonNode before;
            try {
                before = stored.isEmpty() ? missing : toJson(read(key, edit.root()));
            } catch (ValueException unreadable) {
                checkRepairable(key, edit.root());
                edit.isRepair = true;
                before = storedFields(edit);
            }
            return Optional.of(write(key, edit, before, after).document);
        });
    }

    /** A changed document, and the record that a read makes of it. */
    private record Written<R>(Document document, R record) {}

    /**
     * Changes a document so that it is read as {@code after}, or throws.
     *
     * <p>Usually it is enough to write the difference between {@code before} and {@code after}. But {@code before} is
     * what the constructors have made of the stored fields, and the difference is applied to the stored fields
     * themselves. If -3 is stored and clamped to 0, adding 5 gives 2. So the result is read back. If it is wrong, the
     * write starts again with a <em>correction</em>, which stores the fields as the caller has seen them.
     *
     * <p>A correction can conflict with concurrent changes, so it first covers only the fields that came out wrong. If
     * that is not enough, because a constructor relates several fields, it covers all of them.
     */
    private Written<R> write(String key, Edit edit, JsonNode before, JsonNode after) {
        Written<R> plain = tryWrite(key, edit, before, after);
        JsonNode read = toJson(plain);
        if (plain != null && (read.equals(after) || shape.isSame(read, after))) {
            return plain;
        }
        // No constructor has seen a collection that was changed in place.
        JsonNode wanted = toJson(construct(key, Jackson.text(after)));
        Written<R> corrected = tryWrite(key, corrected(edit, shape.differing(read, wanted), before), before, wanted);
        if (corrected != null && shape.isSame(toJson(corrected), wanted)) {
            return corrected;
        }
        // Not every record that is shown can be stored, for example if two ids have become equal.
        Edit repair = corrected(edit, shape, before);
        repair.isRepair = true;
        Written<R> exact = writeDifference(key, repair, storedFields(repair), after);
        Shape.Fields wrong = shape.differing(toJson(exact), wanted);
        // A constructor that reads a clock gives another record each time, although the stored fields are right.
        if (wrong.fields().isEmpty() || !shape.isSame(toJson(construct(key, Jackson.text(after))), wanted)) {
            return exact;
        }
        throw new IllegalArgumentException("nothing is stored, because the field '"
                + wrong.fields().get(0).name() + "' of " + store + "/" + key + " would be read with another value."
                + " If it is a sum that has overflowed an int, declare it long. If it is a map of sums, its"
                + " constructor must treat a missing entry as 0");
    }

    /** Returns a new edit of the stored document, in which some fields have already been corrected. */
    private Edit corrected(Edit edit, Shape.Fields fields, JsonNode seen) {
        Edit correction = edit.correction();
        fields.write(correction, edit.root(), storedFields(edit), seen);
        return edit.restartOn(correction.changed);
    }

    private JsonNode storedFields(Edit edit) {
        return StoredForm.parse(text(edit.root()));
    }

    /** Returns null if a constructor rejects the result, which may be due to fields that need a correction. */
    private @Nullable Written<R> tryWrite(String key, Edit edit, JsonNode before, JsonNode after) {
        try {
            return writeDifference(key, edit, before, after);
        } catch (IllegalArgumentException e) {
            if (e.getCause() instanceof ValueInstantiationException) {
                return null;
            }
            throw e;
        }
    }

    private Written<R> writeDifference(String key, Edit edit, JsonNode before, JsonNode after) {
        boolean replacesAll = Shapes.isWhole(type) && !Jackson.text(before).equals(Jackson.text(after));
        // Only the call that creates a record survives a concurrent delete, but every add to a counter does.
        if (type == Counters.Counter.class || !edit.changed.exists()) {
            edit.changed = edit.changed.renew("");
        }
        shape.write(edit, edit.root(), replacesAll ? MissingNode.getInstance() : before, after);
        Document changed = edit.finish();
        return new Written<>(changed, construct(key, text(changed.node(""))));
    }

    private JsonNode toJson(@Nullable Written<R> written) {
        return written == null ? MissingNode.getInstance() : toJson(written.record);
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
        // A field whose text has changed was normalized by a constructor, perhaps only because time has passed.
        Predicate<String> isNormalized =
                field -> !Jackson.hasSameText(toJson(copy).path(field), json.path(field));
        Inventory.check(Jackson.MAPPER, type, record, copy, isNormalized);
    }

    /** Refuses an element that was added in place, and that a constructor has then dropped unnoticed by the caller. */
    private static void checkAdditions(String path, JsonNode before, JsonNode after, JsonNode constructed) {
        if (constructed.size() < after.size()) {
            Set<Object> added = members(after);
            added.removeAll(members(before));
            if (!members(constructed).containsAll(added)) {
                throw new IllegalArgumentException("nothing is stored, because a constructor drops an element that was"
                        + " added to " + path + " in place: return a new record instead");
            }
        }
        after.forEachEntry((name, part) -> {
            if (constructed.has(name)) {
                checkAdditions(path + "." + name, before.path(name), part, constructed.get(name));
            }
        });
    }

    private static Set<Object> members(JsonNode collection) {
        return new HashSet<>(collection.isObject() ? collection.propertyNames() : collection.values());
    }

    /** Reads what is about to be written. */
    private R construct(String key, String json) {
        try {
            return Jackson.MAPPER.readValue(json, type);
        } catch (JacksonException | IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "nothing is stored, because the new value of " + cannotRead(key) + e.getMessage(), e);
        }
    }
}

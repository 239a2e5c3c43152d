package io.dynamo.json.internal.mapping;

import io.dynamo.api.LimitExceededException;
import io.dynamo.api.ValueException;
import io.dynamo.api.document.Document;
import io.dynamo.internal.update.SizedChange;
import io.dynamo.json.internal.jackson.Comparison;
import io.dynamo.json.internal.jackson.Jackson;
import io.dynamo.json.internal.jackson.LengthCounter;
import io.dynamo.json.internal.jackson.Members;
import io.dynamo.json.internal.jackson.Snapshotter;
import io.dynamo.json.internal.jackson.UnknownFields;
import io.dynamo.json.internal.mapping.RecordReader.Observed;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;

/**
 * Writes the records of one class to documents. A constructor may normalize or reject its fields, so each write is
 * checked: usually only in the parts that have changed ({@link Differ}), and otherwise by reading it back
 * ({@link Corrections}). Both store the same.
 */
final class RecordWriter<R extends Record> {
    private final RecordJson<R> json;
    private final JavaType type;
    private final Shape.Fields shape;
    private final RecordReader<R> reader;
    private final Corrections<R> corrections;
    private final Edit.Settings settings;
    /** A record that is {@code @Whole} may have conversions, so its fields say nothing about its JSON. */
    private final boolean isWhole;
    /** The JSON of the record that an empty document is read as. */
    private final JsonNode emptyJson;
    /** Whether no constructor alters that record. */
    private final boolean isEmptyPlain;

    RecordWriter(RecordJson<R> json, Shape.Fields shape, RecordReader<R> reader, Edit.Settings settings) {
        this.json = json;
        this.type = Jackson.MAPPER.constructType(json.type());
        this.shape = shape;
        this.reader = reader;
        this.corrections = new Corrections<>(json, shape, reader);
        this.settings = settings;
        this.isWhole = Members.isWhole(json.type());
        String key = "(the initial record)";
        StoredNode empty = StoredNode.of(Document.EMPTY, "");
        this.emptyJson = json.toTree(json.construct(key, reader.render(empty)));
        this.isEmptyPlain = reader.observe(key, empty).state().isPlain();
    }

    Written<R> update(String key, Document stored, UnaryOperator<R> change) {
        Edit edit = settings.newEdit(key, stored, /* isPut= */ false);
        Observed<R> old = reader.observe(key, edit.root());
        Written<R> written = update(key, edit, old, change);
        if (isWhole && old.hasUndeclared()) {
            byte[] next = Jackson.MAPPER.writeValueAsBytes(json.toTree(written.record()));
            var unused = UnknownFields.keep(
                    Jackson.MAPPER, type, json.type().getSimpleName(), reader.renderAll(edit.root()), next);
        }
        if (old.state().hasUnknownFields() || (old.hasUndeclared() && edit.hasRemovedParts)) {
            byte[] after = reader.renderAll(StoredNode.of(written.document(), ""));
            UnknownFields.checkMoves(
                    Jackson.MAPPER, type, json.type().getSimpleName(), reader.renderAll(edit.root()), after);
        }
        return written;
    }

    private Written<R> update(String key, Edit edit, Observed<R> old, UnaryOperator<R> change) {
        Document stored = edit.changed;
        boolean isComparable = isComparable(stored, old);
        // Do this before calling the function, which may change the record's collections in place.
        JsonNode before = isComparable ? null : json.toTree(old.record());
        R next = Objects.requireNonNull(
                change.apply(old.record()), "the function must not return null; call delete instead");
        Snapshotter snapshotter = new Snapshotter(() -> checkSize(edit.limit, next));
        Object wanted = Objects.requireNonNull(snapshotter.take(next));
        if (before == null) {
            Written<R> written = snapshotter.isExact() ? writeChanges(key, edit, old, wanted) : null;
            if (written != null) {
                return written;
            }
            R again = readAgain(key, edit, old);
            before = again != null ? json.toTree(again) : corrections.storedFields(edit);
        }
        checkSize(edit.limit, next);
        JsonNode after = json.toTree(next);
        edit.objects.remember(old.state().actual(), before);
        edit.objects.remember(wanted, after);
        Written<R> written = corrections.write(key, edit, before, after);
        if (!old.state().isPlain() || old.state().hasBean()) {
            // After the write, so that a default from a clock has changed by now if it has changed during the write.
            JsonNode first = isComparable ? json.toTree(reader.read(key, edit.root())) : before;
            JsonNode second = json.toTree(reader.read(key, edit.root()));
            GeneratedDefaults.check(shape, json.type().getSimpleName(), first, second, after);
        }
        json.checkUpdate(key, next, written.record(), before, after);
        return written;
    }

    /**
     * Returns whether the record that was read shows exactly what the document has, so that comparing objects suffices.
     */
    private boolean isComparable(Document stored, Observed<R> old) {
        return !isWhole && old.state().isPlain() && (stored.exists() ? old.isRegular() : isEmptyPlain);
    }

    /** Writes what differs from the record that was read. Returns null if that needs the full check. */
    private @Nullable Written<R> writeChanges(String key, Edit edit, Observed<R> old, Object wanted) {
        boolean exists = edit.changed.exists();
        Differ differ = new Differ(edit);
        Differ.Result result = differ.compare(type, shape, exists ? old.state().given() : null, wanted);
        // A bean may give a field that is not stored another value at each read. Then the write must store that value.
        if (result == null
                || (old.state().hasBean() && differ.reusesMutableValue() && readAgain(key, edit, old) == null)) {
            return null;
        }
        Document changed = edit.writeChecked(json.type(), shape, exists ? result.before() : emptyJson, result.after());
        return new Written<>(changed, json.type().cast(result.copy()));
    }

    /**
     * Returns another instance of the record that was read; null if that differs, as when a constructor reads a clock.
     */
    private @Nullable R readAgain(String key, Edit edit, Observed<R> old) {
        Observed<R> again = reader.observe(key, edit.root());
        return new Comparison().isSame(old.state().actual(), again.state().actual()) ? again.record() : null;
    }

    UnaryOperator<Optional<Document>> put(String key, R record) {
        Edit.Limit limit = settings.limit(key);
        Differ differ = new Differ(limit);
        Differ.Result exact;
        JsonNode after;
        try {
            Snapshotter snapshotter = new Snapshotter(() -> checkSize(limit, record));
            Object wanted = Objects.requireNonNull(snapshotter.take(record));
            exact = isWhole || !snapshotter.isExact() ? null : differ.compare(type, shape, /* seen= */ null, wanted);
            if (exact == null) {
                checkSize(limit, record);
            }
            after = exact == null ? json.toCheckedTree(record) : Objects.requireNonNull(exact.after());
        } catch (LimitExceededException tooLarge) {
            // Fails like a record that only the node finds too large: in the stage, or as one key of a putAll.
            return stored -> {
                throw limit.exceeded();
            };
        }
        int bytes = exact == null ? Jackson.text(after).length() : differ.chars();
        return new SizedChange<>(bytes, found -> Optional.of(put(key, found.orElse(Document.EMPTY), exact, after)));
    }

    private Document put(String key, Document stored, Differ.@Nullable Result exact, JsonNode after) {
        Edit edit = settings.newEdit(key, stored, /* isPut= */ true);
        if (!stored.exists()) {
            Document created = exact != null && isEmptyPlain
                    ? edit.writeChecked(json.type(), shape, emptyJson, after)
                    : corrections
                            .write(key, edit, emptyJson, fullJson(exact, after))
                            .document();
            return created.markPut(List.of());
        }
        JsonNode before;
        try {
            Observed<R> old = reader.observe(key, edit.root());
            Written<R> written =
                    exact != null && isComparable(stored, old) ? writeChanges(key, edit, old, exact.state()) : null;
            if (written != null) {
                return written.document().markPut(old.hasUndeclared() ? undeclared(edit) : Set.of());
            }
            before = json.toTree(old.record());
        } catch (ValueException unreadable) {
            edit = edit.restartOn(withoutOverflows(stored));
            reader.checkRepairable(key, edit.root());
            edit.isRepair = true;
            before = corrections.storedFields(edit);
        }
        return corrections
                .write(key, edit, before, fullJson(exact, after))
                .document()
                .markPut(undeclared(edit));
    }

    /** The JSON of a {@link Differ} has texts in place of trees, which the full check cannot compare. */
    private JsonNode fullJson(Differ.@Nullable Result exact, JsonNode after) {
        return exact == null ? after : json.toTree(json.type().cast(exact.copy()));
    }

    private Set<String> undeclared(Edit edit) {
        Set<String> undeclared = new LinkedHashSet<>();
        shape.findUndeclared(edit.root(), "", undeclared);
        return undeclared;
    }

    /** A stored record is larger than its JSON, so this check can precede every conversion. */
    private void checkSize(Edit.Limit limit, R record) {
        if (LengthCounter.length(Jackson.MAPPER, record, limit.bytes()) > limit.bytes()) {
            throw limit.exceeded();
        }
    }

    /** Sets each sum that exceeds its type to 0, so that a put can replace it. */
    private Document withoutOverflows(Document stored) {
        for (Document reset = stored; ; ) {
            try {
                var unused = reader.render(StoredNode.of(reset, ""));
                return reset;
            } catch (SumOverflow e) {
                reset = reset.set(e.path, "0");
            } catch (IllegalArgumentException mismatch) {
                return stored;
            }
        }
    }
}

package io.dynamo.json.internal.mapping;

import io.dynamo.api.DynamoException;
import io.dynamo.api.LimitExceededException;
import io.dynamo.api.document.Document;
import io.dynamo.internal.operation.StoreHandle;
import io.dynamo.json.internal.jackson.Jackson;
import io.dynamo.json.internal.jackson.Refusals;
import io.dynamo.json.internal.jackson.UnknownFields;
import java.nio.charset.StandardCharsets;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.NullNode;

/**
 * Collects the changes that one put or update makes to the {@link Document} that stores a record. In its methods,
 * {@code stored} is the node at a path, and {@code before} and {@code after} are the old and the new JSON for that
 * path. A missing node as {@code before} means that the path is new.
 *
 * <p>Some values are written as <em>defaults</em> ({@link Document#setDefault}), which lose against any concurrent
 * change. A <em>whole</em> value is stored as one JSON text, rather than with a path for each member.
 */
final class Edit {
    /** Shortens a random long to 46 bits, which take nine characters in base 36. */
    private static final int TAG_SHIFT = 18;

    /** A stored path takes at least this many bytes beside its text and that of its value. */
    private static final int PATH_OVERHEAD_BYTES = 6;

    /** The setting {@code limits.value}, and the key to name if it is exceeded. */
    record Limit(String store, String key, int bytes) {
        LimitExceededException exceeded() {
            return StoreHandle.tooLarge(store + "/" + key, bytes);
        }
    }

    /** What the edits of a store share. The clock and the random numbers are those of the cluster. */
    record Settings(String store, LongSupplier clockMillis, LongSupplier random, IntSupplier bytesMax) {
        Limit limit(String key) {
            return new Limit(store, key, bytesMax.getAsInt());
        }

        Edit newEdit(String key, Document stored, boolean isPut) {
            return new Edit(stored, isPut, clockMillis.getAsLong(), random, limit(key));
        }
    }

    final Limit limit;
    /** A lower bound of the stored size of what this edit has written. */
    private long writtenBytes;

    final long millis;
    /** The objects that an update's function was given and has returned. Empty for a put. */
    final ListObjects objects = new ListObjects();

    Document changed;
    /** Whether {@code before} is the raw stored JSON, which may have unknown fields, rather than a record's JSON. */
    boolean isRepair;

    /** Whether it has removed a map entry or a list element that has parts of its own. */
    boolean hasRemovedParts;

    /** Whether a {@link Differ} has checked that the new values are read back as they are. */
    boolean isChecked;

    /** The JSON containers that have only the changed members, with the stored members that are gone. */
    private final IdentityHashMap<JsonNode, List<StoredNode>> partials = new IdentityHashMap<>(4);

    /** Whether this edit only stores fields as the record's constructor has normalized them. It writes defaults. */
    private boolean isCorrection;

    private final Document original;
    private final LongSupplier random;
    private @Nullable String tag;
    private @Nullable StoredNode root;
    private final Map<String, String> defaults = new LinkedHashMap<>();
    /** Whether this is a put, whose record does not depend on the stored one, rather than an update. */
    final boolean isPut;
    /** Whether the call is an update, which must not erase unknown fields. Its corrections act as puts. */
    private boolean isOfUpdate;

    private Edit(Document stored, boolean isPut, long millis, LongSupplier random, Limit limit) {
        this.limit = limit;
        this.random = random;
        this.isPut = isPut;
        this.isOfUpdate = !isPut;
        this.millis = millis;
        this.original = stored;
        this.changed = stored;
    }

    /** Returns a new edit for storing normalized fields. It acts as a put, so equal concurrent ones count once. */
    Edit newCorrection() {
        Edit correction = new Edit(original, /* isPut= */ true, millis, random, limit);
        correction.isRepair = true;
        correction.isCorrection = true;
        correction.isOfUpdate = isOfUpdate;
        return correction;
    }

    /** Returns an edit with the same settings and no changes, which starts from the given document. */
    Edit restartOn(Document corrected) {
        Edit restarted = new Edit(corrected, isPut, millis, random, limit);
        restarted.isRepair = isRepair;
        return restarted;
    }

    /** Returns the content before the changes. */
    StoredNode root() {
        if (root == null) {
            root = StoredNode.of(original, "");
        }
        return root;
    }

    /**
     * Declares that the new JSON of a record, map or set has only its changed members, and that of a list its stored
     * items.
     */
    void markPartial(JsonNode after, List<StoredNode> removed) {
        partials.put(after, removed);
    }

    boolean isPartial(JsonNode after) {
        return isChecked && !partials.isEmpty() && partials.containsKey(after);
    }

    List<StoredNode> removedFrom(JsonNode partial) {
        return partials.getOrDefault(partial, List.of());
    }

    /** Writes the result of a {@link Differ}. {@code after} is null if nothing has changed. */
    Document writeChecked(Class<?> type, Shape.Fields shape, JsonNode before, @Nullable JsonNode after) {
        isChecked = true;
        return writeRecord(type, shape, before, after);
    }

    /** Writes the difference between two states of a record, and returns the changed document. */
    Document writeRecord(Class<?> type, Shape.Fields shape, JsonNode before, @Nullable JsonNode after) {
        // Rewriting the root (path "") lets a creation, or an increment of a counter, survive a concurrent delete.
        if (CounterRecord.class.isAssignableFrom(type) || !changed.exists()) {
            changed = changed.renew("");
        }
        if (after != null) {
            shape.write(this, root(), before, after);
        }
        // Defaults come last, or they would make the parent of a real change a default.
        defaults.forEach(this::setDefault);
        return changed;
    }

    /**
     * Converts a whole value to one path per member. Each member is written as a default, and a number as a value
     * rather than an increment. So if two writers convert at once, neither overwrites a change or doubles a number.
     */
    void splitIntoMembers(String path, JsonNode value, Function<JsonNode, String> text) {
        setDefault(path, value.isObject() ? Document.BRANCH : text.apply(value));
        value.forEachEntry((name, member) -> splitIntoMembers(Document.path(path, name), member, text));
    }

    void set(StoredNode stored, String value) {
        set(stored.path(), value);
    }

    /** Refuses a list before its elements are compared and named, if not even their paths would fit. */
    void checkRoom(StoredNode list, int elements) {
        if ((long) elements * (list.path().length() + PATH_OVERHEAD_BYTES) > limit.bytes) {
            throw limit.exceeded();
        }
    }

    private void checkDepth(String path) {
        int depth = 0;
        for (int at = path.length() > Document.DEPTH_MAX ? 0 : -1; at >= 0; at = path.indexOf('/', at + 1)) {
            if (++depth > Document.DEPTH_MAX) {
                throw Refusals.tooDeep(limit.store + "/" + DynamoException.escape(limit.key));
            }
        }
    }

    private void count(String path, String value) {
        checkDepth(path);
        writtenBytes += (long) path.length() + value.length() + PATH_OVERHEAD_BYTES;
        if (writtenBytes > limit.bytes) {
            throw limit.exceeded();
        }
    }

    void add(String path, long amount) {
        count(path, "");
        changed = changed.add(path, amount);
    }

    void set(String path, String value) {
        count(path, value);
        changed = isCorrection ? changed.remove(path).setDefault(path, value) : changed.set(path, value);
    }

    void setDefault(String path, String value) {
        checkDepth(path);
        changed = changed.setDefault(path, value);
    }

    /** Replaces everything at and below a path by a default. The first set() only creates the ancestors. */
    void replaceByDefault(String path, String value) {
        checkDepth(path);
        changed = changed.set(path, value).remove(path).setDefault(path, value);
    }

    void remove(StoredNode stored) {
        hasRemovedParts |= stored.hasChildren();
        changed = changed.remove(stored.path());
    }

    /**
     * Returns a new value with the fields of the stored one that its class does not declare. A {@link Differ} runs only
     * if there are none.
     *
     * @throws IllegalStateException if they cannot be kept
     */
    String withUnknownFields(JavaType type, StoredNode stored, String text) {
        if (!mayEraseUnknown(stored) || !(text.startsWith("{") || text.startsWith("["))) {
            return text;
        }
        byte[] kept = UnknownFields.keep(
                Jackson.MAPPER,
                type,
                Refusals.field(stored.path()),
                utf8(stored),
                text.getBytes(StandardCharsets.UTF_8));
        return kept == null ? text : new String(kept, StandardCharsets.UTF_8);
    }

    /**
     * Refuses an update that may have edited an element with unknown fields. The other elements stay as they are
     * stored.
     */
    void checkUnknownFields(JavaType element, StoredNode stored, JsonNode after) {
        if (mayEraseUnknown(stored) && !Shapes.isLossless(element.getRawClass())) {
            byte[] updated = Jackson.MAPPER.writeValueAsBytes(after);
            UnknownFields.checkElements(Jackson.MAPPER, element, Refusals.field(stored.path()), utf8(stored), updated);
        }
    }

    private boolean mayEraseUnknown(StoredNode stored) {
        return isOfUpdate && !isChecked && stored.hasValue();
    }

    private static byte[] utf8(StoredNode stored) {
        return StoredForm.text(stored, NullNode.getInstance()).getBytes(StandardCharsets.UTF_8);
    }

    /** If {@code hasAdded}, rewrites the collection so that it survives a concurrent removal. Returns that flag. */
    boolean renewIfAdded(StoredNode collection, boolean hasAdded) {
        if (hasAdded && collection.hasValue()) {
            changed = changed.renew(collection.path());
        }
        return hasAdded;
    }

    /** Returns a random tag that makes the list inserts of this update unique. For a put, the tag is empty. */
    String tag() {
        if (tag == null) {
            tag = isPut ? "" : Long.toString(random.getAsLong() >>> TAG_SHIFT, Character.MAX_RADIX) + ".";
        }
        return tag;
    }

    /** If an unchanged value is not stored yet, queues it as a default, so that reads need no initial value for it. */
    void keepAsDefault(StoredNode stored, String value) {
        if (!stored.hasValue() && stored.sum() == 0) {
            defaults.put(stored.path(), value);
        }
    }

    /**
     * Gives a {@code @Sum} field the default 0, to which its increments add. Tools then show the field at 0 too, and a
     * put decides it, which it does only for the paths that it has (ADR 0070).
     */
    void declareSum(StoredNode field) {
        defaults.put(field.path(), "0");
    }

    /** Sets a node to a JSON text, unless that equals {@code before}. Returns whether the value has changed. */
    boolean replace(StoredNode stored, JsonNode before, String value) {
        if (!before.isMissingNode() && value.equals(Jackson.text(before))) {
            keepAsDefault(stored, value);
            if (before.isNull()) {
                // The null may hide the children that a concurrent change has written, so remove them.
                stored.children().forEach(this::remove);
            }
            return false;
        }
        set(stored, value);
        return true;
    }

    /**
     * Writes a record or a map: creates the object or replaces it by null as needed, and then writes its members.
     *
     * @param members writes the members, given the object's node and old state, and returns whether it has added any
     * @return whether the object or one of its members is new
     */
    boolean writeObject(StoredNode stored, JsonNode before, JsonNode after, BiPredicate<StoredNode, JsonNode> members) {
        if (after.isNull()) {
            return replace(stored, before, "null");
        }
        // The usual case: the root, or an existing object that is not stored whole.
        if (stored.path().isEmpty() || (before.isObject() && (!stored.hasValue() || StoredForm.isObject(stored)))) {
            keepAsDefault(stored, Document.BRANCH);
            return members.test(stored, before);
        }
        if (before.isObject() && Jackson.text(before).equals(Jackson.text(after))) {
            return false;
        }
        // The object is new, or another version of the record class has stored it whole.
        set(stored, Document.BRANCH);
        String whole = stored.value();
        if (before.isObject() && whole != null && whole.startsWith("{")) {
            splitIntoMembers(stored.path(), StoredForm.parse(whole), Jackson::text);
            return members.test(StoredNode.of(changed, stored.path()), before);
        }
        var unused = members.test(stored, MissingNode.getInstance());
        return true;
    }
}

package io.dynamo.json;

import io.dynamo.api.document.Document;
import io.dynamo.api.document.Node;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** Collects the changes that one put or update makes to the document of a record. */
final class Edit {
    /** Leaves 46 bits, which take nine characters. */
    private static final int TAG_SHIFT = 18;

    final long millis;
    Document changed;
    /** Whether the old record was not constructed. Its whole values then still have their undeclared fields. */
    boolean isRepair;

    /** Whether a constructor has made the changes. They are stored as defaults, so any concurrent change wins. */
    private boolean isCorrection;

    private final Document original;
    private final LongSupplier random;
    private @Nullable String tag;
    private @Nullable Node root;
    private final Map<String, String> defaults = new LinkedHashMap<>();
    /** Whether the new record was made without looking at the old one. */
    final boolean isPut;

    Edit(Document stored, boolean isPut, long millis, LongSupplier random) {
        this.random = random;
        this.isPut = isPut;
        this.millis = millis;
        this.original = stored;
        this.changed = stored;
    }

    /** Returns an edit that stores what the constructors have made of the original. Equal ones count once. */
    Edit correction() {
        Edit correction = new Edit(original, true, millis, random);
        correction.isRepair = true;
        correction.isCorrection = true;
        return correction;
    }

    /** Returns an edit of the same kind that has no changes yet. */
    Edit restartOn(Document corrected) {
        Edit again = new Edit(corrected, isPut, millis, random);
        again.isRepair = isRepair;
        return again;
    }

    /** Returns the content before the changes. */
    Node root() {
        if (root == null) {
            root = original.node("");
        }
        return root;
    }

    /**
     * Stores a formerly whole value member by member. The members are defaults and not sums, so a concurrent
     * conversion neither overwrites a change nor doubles a number.
     */
    void split(String path, JsonNode value, Function<JsonNode, String> text) {
        setDefault(path, value.isObject() ? Document.BRANCH : text.apply(value));
        value.forEachEntry((name, member) -> split(Document.path(path, name), member, text));
    }

    void set(Node stored, String value) {
        set(stored.path(), value);
    }

    void set(String path, String value) {
        changed = isCorrection ? changed.remove(path).setDefault(path, value) : changed.set(path, value);
    }

    void setDefault(String path, String value) {
        changed = changed.setDefault(path, value);
    }

    void remove(Node stored) {
        changed = changed.remove(stored.path());
    }

    /** Makes a collection survive its concurrent removal, if something was added to it. */
    boolean keepAdditions(Node collection, boolean hasAdded) {
        if (hasAdded && collection.value() != null) {
            changed = changed.renew(collection.path());
        }
        return hasAdded;
    }

    /** Returns a text that no other update uses, so that equal inserts all count. For a put it is empty. */
    String tag() {
        if (tag == null) {
            tag = isPut ? "" : Long.toString(random.getAsLong() >>> TAG_SHIFT, Character.MAX_RADIX) + ".";
        }
        return tag;
    }

    /**
     * Stores an unchanged value that is not stored yet, so that a different initial record cannot change it later.
     */
    void keep(Node stored, String value) {
        if (stored.value() == null && stored.sum() == 0) {
            defaults.put(stored.path(), value);
        }
    }

    /** Replaces a part by a value. Returns whether that changes it. */
    boolean replace(Node stored, JsonNode before, String value) {
        if (!before.isMissingNode() && value.equals(Jackson.text(before))) {
            keep(stored, value);
            if (before.isNull()) {
                // A concurrent change inside the part lies hidden below the null.
                stored.children().forEach(this::remove);
            }
            return false;
        }
        set(stored, value);
        return true;
    }

    /**
     * Creates an object or replaces it by null, as needed.
     *
     * @param members gets the state that the members are compared with, and returns whether it has added any
     * @return whether the object or one of its members is new
     */
    boolean enter(Node stored, JsonNode before, JsonNode after, BiPredicate<Node, JsonNode> members) {
        if (after.isNull()) {
            return replace(stored, before, "null");
        }
        if (stored.path().isEmpty() || (before.isObject() && (stored.value() == null || StoredForm.isObject(stored)))) {
            keep(stored, Document.BRANCH);
            return members.test(stored, before);
        }
        if (before.isObject() && Jackson.text(before).equals(Jackson.text(after))) {
            return false;
        }
        // The object is new, or another class has stored it whole.
        set(stored, Document.BRANCH);
        String whole = stored.value();
        if (before.isObject() && whole != null && whole.startsWith("{")) {
            split(stored.path(), StoredForm.parse(whole), Jackson::text);
            return members.test(changed.node(stored.path()), before);
        }
        var unused = members.test(stored, MissingNode.getInstance());
        return true;
    }

    /** Defaults come last, so that the parent of a real change is not a default. */
    Document finish() {
        defaults.forEach(this::setDefault);
        return changed;
    }
}

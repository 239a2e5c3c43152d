package io.dynamo.api.document;

import io.dynamo.api.Codec;
import io.dynamo.api.Reconciler;
import io.dynamo.api.WriteId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A tree of values and sums that replicas can merge without losing a change (Dynamo §4.4); a CRDT. Immutable.
 *
 * <p>A path is a JSON Pointer (RFC 6901) such as {@code /homes/paris/street}; {@link #path} builds one from any names.
 * Values are JSON text by convention, so that tools can show them; this class does not parse them.
 *
 * <ul>
 *   <li>Concurrent changes of different paths all survive. At the same path, the later {@link #set} or {@link #remove}
 *       wins.
 *   <li>Each {@link #add} counts exactly once. Removing a sum takes the adds that it has seen, and leaves concurrent
 *       ones. Only an add that came earlier, and that the removal missed for over a minute, may be taken as well.
 *   <li>Removing a path wins over a concurrent change below it.
 * </ul>
 *
 * <p>Changes are <em>pending</em> until {@link io.dynamo.api.Store#update} stamps them. A document with pending changes
 * can be read, but neither encoded nor merged:
 *
 * <pre>{@code
 * Store<Document> posts = dynamo.store("posts", Document.CODEC, Document.RECONCILER);
 * posts.update("7", old -> Optional.of(old.orElse(Document.EMPTY).add("/likes", 1)));
 * }</pre>
 *
 * <p>A document remembers the writers and removals of the last minutes; {@code update} drops older ones. That pauses
 * while a member is down, and needs clocks that differ by no more than {@code clock.skew-max}.
 */
public final class Document implements DocumentValue<Document> {
    /** The document without paths. */
    public static final Document EMPTY = new Document(new Tree(0), null);

    /** The value that a missing parent gets when a path below it is changed. */
    public static final String BRANCH = "{}";

    /**
     * Encodes documents in a versioned format. Equal documents have equal bytes.
     *
     * <p>Errors: {@link IllegalStateException} when encoding a document with pending changes;
     * {@link IllegalArgumentException} when decoding other bytes.
     */
    public static final Codec<Document> CODEC = Codec.of(
            document -> TreeCodec.encode(document.stamped()), bytes -> new Document(TreeCodec.decode(bytes), null));

    /** Merges documents. Throws {@link IllegalStateException} if one has pending changes. */
    public static final Reconciler<Document> RECONCILER =
            (a, b) -> new Document(Tree.merge(a.stamped(), b.stamped()), null);

    private static final long ACTOR_LIFE_MILLIS = 60_000;
    private static final int OLD_ENTRIES_MAX = 16;
    private static final WriteId PREVIEW = new WriteId(0, 0);

    private final Tree stored;
    private final @Nullable Change last;
    // The stored tree with the pending changes applied; made when it is first read.
    private volatile @Nullable Tree preview;

    /** A pending change, linked to the one before it. */
    private record Change(@Nullable Change before, Consumer<Draft> action) {}

    private Document(Tree stored, @Nullable Change last) {
        this.stored = stored;
        this.last = last;
    }

    /**
     * Returns the path of a child.
     *
     * @param parent a path; empty for the root
     * @param name any text
     */
    public static String path(String parent, String name) {
        Objects.requireNonNull(parent, "parent");
        return parent + "/" + name.replace("~", "~0").replace("/", "~1");
    }

    /** {@return the value at a path; empty if it was never set, or was removed} */
    public Optional<String> get(String path) {
        return Optional.ofNullable(current().value(checked(path)));
    }

    /** {@return the sum of the adds at a path; 0 if there are none} It wraps around like a {@code long}. */
    public long sum(String path) {
        return current().sum(checked(path));
    }

    /**
     * Lists the children of a path that have a value, or a sum other than 0.
     *
     * @param path a path; empty for the root
     * @return their names, sorted
     */
    public List<String> children(String path) {
        return current().children(path.isEmpty() ? path : checked(path)).stream()
                .map(name -> name.replace("~1", "/").replace("~0", "~"))
                .sorted()
                .toList();
    }

    /** Sets a value, in place of all that this document has at the path and below it. */
    public Document set(String path, String value) {
        checked(path);
        checkText("value", value);
        return then(draft -> draft.set(path, value));
    }

    /** Adds to the sum at a path. A sum is kept beside the value of the same path, if there is one. */
    public Document add(String path, long amount) {
        checked(path);
        return amount == 0 ? this : then(draft -> draft.add(path, amount));
    }

    /** Removes all that this document has at a path and below it. */
    public Document remove(String path) {
        checked(path);
        return then(draft -> draft.remove(path));
    }

    private Document then(Consumer<Draft> action) {
        return new Document(stored, new Change(last, action));
    }

    /** {@return whether the document must be stamped before it is encoded or merged} */
    public boolean hasPendingChanges() {
        return last != null && !current().equals(stored);
    }

    /**
     * Names the last update of a writer that changed a sum. An actor stands for one writer of one key, for at most a minute.
     *
     * @param endMillis when the actor ends, in milliseconds since 1970
     * @param random tells actors with the same end apart
     * @param counter the number of the actor's updates
     */
    public record Dot(long endMillis, long random, long counter) {}

    /**
     * A document without pending changes.
     *
     * @param dot what the same writer passes to its next {@link #stamp} of this key
     */
    public record Stamped(Document document, @Nullable Dot dot) {}

    /**
     * Applies the pending changes. For implementations of {@link io.dynamo.api.Store}.
     *
     * @param write the new id of the write that will store the result
     * @param previous the dot of this writer's previous stamp of the key, whatever became of that write; null if unknown.
     *     Its actor goes on only if this document has that update
     */
    public Stamped stamp(WriteId write, @Nullable Dot previous) {
        Objects.requireNonNull(write, "write");
        if (last == null) {
            return new Stamped(this, previous);
        }
        // A merge would take a change from before that time for one that it has seen.
        long millis = Math.max(write.epochMillis(), stored.settledMillis);
        Dot dot = previous != null && millis <= previous.endMillis() && stored.has(previous)
                ? new Dot(previous.endMillis(), previous.random(), previous.counter() + 1)
                : new Dot(millis + ACTOR_LIFE_MILLIS, write.random(), 1);

        Deque<Consumer<Draft>> inOrder = new ArrayDeque<>();
        for (Change change = last; change != null; change = change.before()) {
            inOrder.push(change.action());
        }
        Draft draft = new Draft(stored, new Tag(millis, write.random()), dot);
        inOrder.forEach(action -> action.accept(draft));
        Tree tree = draft.finish();
        return new Stamped(new Document(tree, null), tree.has(dot) ? dot : previous);
    }

    /** {@return whether settling at this time, in milliseconds since 1970, would drop enough to be worth a read} */
    public boolean needsSettling(long beforeMillis) {
        return stored.entriesBefore(beforeMillis) > OLD_ENTRIES_MAX;
    }

    /**
     * Drops what the document remembers of old writers and removals. For implementations of {@link io.dynamo.api.Store}.
     *
     * @param beforeMillis the document must contain <b>every</b> change of its key that was stamped before this time: a
     *     later merge drops the others
     */
    public Document settle(long beforeMillis) {
        return new Document(stored.settled(beforeMillis), last);
    }

    @Override
    public Document document() {
        return this;
    }

    @Override
    public Document with(Document document) {
        return document;
    }

    private Tree current() {
        Tree tree = last == null ? stored : preview;
        if (tree == null) {
            tree = stamp(PREVIEW, null).document().stored;
            preview = tree;
        }
        return tree;
    }

    private Tree stamped() {
        if (hasPendingChanges()) {
            throw new IllegalStateException(
                    "the value has pending changes, which only Store.update can write: change it inside Store.update");
        }
        return stored;
    }

    private static String checked(String path) {
        checkText("path", path);
        if (!Tree.isPath(path)) {
            throw new IllegalArgumentException(
                    "path = '" + path + "'; allowed: a JSON Pointer such as /items/book, of at most " + Tree.DEPTH_MAX
                            + " names, with ~0 for ~ and ~1 for / in a name");
        }
        return path;
    }

    /** UTF-8 replaces half a surrogate pair by '?', so that two different texts would become one. */
    private static void checkText(String what, String text) {
        Objects.requireNonNull(text, what);
        if (text.codePoints().anyMatch(point -> Character.getType(point) == Character.SURROGATE)) {
            throw new IllegalArgumentException("the " + what + " has half a surrogate pair; allowed: Unicode text");
        }
    }

    /** Compares the whole state: two documents with equal values may have seen different changes. */
    @Override
    public boolean equals(Object other) {
        return other instanceof Document that && current().equals(that.current());
    }

    @Override
    public int hashCode() {
        return current().hashCode();
    }

    @Override
    public String toString() {
        return "Document" + current();
    }
}

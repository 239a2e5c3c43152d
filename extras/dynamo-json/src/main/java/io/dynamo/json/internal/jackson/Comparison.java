package io.dynamo.json.internal.jackson;

import io.dynamo.json.internal.jackson.Layout.Kind;
import io.dynamo.json.internal.jackson.Layout.Role;
import java.math.BigDecimal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.type.TypeFactory;

/**
 * Compares the states of two objects, field by field. It tells what an update's function has changed, and whether a
 * copy that was read from JSON has lost anything.
 *
 * <p>Two states <em>match</em> if the second has all that must be stored of the first. A match is <em>exact</em> unless
 * they differ in something else, such as a transient field or the scale of a decimal, or a snapshot could not see all
 * of them. Declared types are optional. Without them, a collection matches only one of its own kind.
 */
public final class Comparison {
    private final boolean isCodec;
    private boolean isExact;
    private Predicate<String> mayLack = field -> false;

    /** The objects whose fields are being compared. */
    private final List<Object> owners = new ArrayList<>();
    /** The number of {@link Role#FILTERED} fields that lead to the current object. */
    private int filters;

    // For the shared objects of the first state: what they have matched, or are being compared with.
    private @Nullable IdentityHashMap<Snapshot, Set<Snapshot>> partners;
    // For the parts of the two states that are looked into only when needed.
    private @Nullable Snapshotter laterOfFirst;
    private @Nullable Snapshotter laterOfSecond;

    // The latest mismatch: the fields that lead to it, and the error for that path.
    private final Deque<String> path = new ArrayDeque<>(0);
    private Function<String, IllegalArgumentException> refusal = Refusals::changed;

    /** Creates one for the values of {@code Records}. */
    public Comparison() {
        this(/* isCodec= */ false);
    }

    private Comparison(boolean isCodec) {
        this.isCodec = isCodec;
    }

    /**
     * Refuses a value if the copy that was read from its JSON has lost any detail.
     *
     * @param mayLack tests whether a loss is acceptable in the top-level field with the given name
     * @return whether the match is exact. Otherwise only their JSON can show that the two are equal
     */
    public static boolean check(
            JsonMapper mapper, JavaType type, Object value, @Nullable Object copy, Predicate<String> mayLack) {
        Comparison comparison = new Comparison(/* isCodec= */ mapper != Jackson.MAPPER);
        comparison.mayLack = mayLack;
        comparison.isExact = true;
        Object first = new Snapshotter(comparison.isCodec).take(value);
        if (!comparison.rootsMatch(type, first, new Snapshotter(comparison.isCodec).take(copy))) {
            comparison.path.push(type.getRawClass().getSimpleName());
            throw comparison.refusal.apply(String.join(".", comparison.path));
        }
        return comparison.isExact;
    }

    /** Returns whether two states match exactly. */
    public boolean isSame(@Nullable Object first, @Nullable Object second) {
        return isSame(/* type= */ null, first, second);
    }

    /** Also requires that the declared types promise no order that is not stored. */
    public boolean isSame(@Nullable JavaType type, @Nullable Object first, @Nullable Object second) {
        isExact = true;
        return first == second || (rootsMatch(type, first, second) && isExact);
    }

    private boolean rootsMatch(@Nullable JavaType type, @Nullable Object first, @Nullable Object second) {
        try {
            return matches(type, first, second, /* depth= */ 0);
        } catch (StackOverflowError e) {
            throw Refusals.tooDeep("the value");
        }
    }

    private boolean matches(@Nullable JavaType type, @Nullable Object first, @Nullable Object second, int depth) {
        if (first == second) {
            return true;
        } else if (first == null) {
            return approximately(); // Nothing is lost if, for example, a null Optional becomes empty.
        } else if (first instanceof Snapshot ours && second instanceof Snapshot theirs) {
            return ours.isShared ? sharedMatches(type, ours, theirs, depth) : partsMatch(type, ours, theirs, depth);
        } else if (second == null || first.getClass() != second.getClass()) {
            return otherClass(first);
        } else if (first instanceof Record) {
            Layout layout = Layout.of(first);
            return fieldsMatch(/* type= */ null, first, layout.fields(first), layout.fields(second), depth);
        }
        // The JSON text shows the scale of a decimal, unless a conversion drops it.
        return first.equals(second)
                || (first instanceof BigDecimal number && number.compareTo((BigDecimal) second) == 0 && approximately())
                || mismatch(Refusals::changed);
    }

    /** Compares each pair once, however many paths lead to it. */
    private boolean sharedMatches(@Nullable JavaType type, Snapshot first, Snapshot second, int depth) {
        if (partners == null) {
            partners = new IdentityHashMap<>();
        }
        Set<Snapshot> matched = partners.computeIfAbsent(first, key -> new HashSet<>());
        if (!matched.add(second)) {
            return approximately();
        }
        // A change of such an element reaches all its holders, so the copy must share it too.
        boolean isSplit = matched.size() > 1
                && first.isSharedElement
                && first.layout.kind == Kind.OBJECT
                && Members.isMutable(first.source);
        boolean isMatch = isSplit ? mismatch(Refusals::shared) : partsMatch(type, first, second, depth);
        if (!isMatch) {
            matched.remove(second);
        }
        return isMatch && approximately();
    }

    private boolean partsMatch(@Nullable JavaType type, Snapshot first, Snapshot second, int depth) {
        Kind kind = first.layout.kind;
        isExact &= !first.isPartial && !second.isPartial;
        if (kind == Kind.MAP || kind.isCollection()) {
            return containerMatches(type, first, second)
                    && elementsMatch(type, first, second, depth)
                    && ownFieldsMatch(type, first, second, depth);
        } else if (first.layout != second.layout
                && !areBoth(JsonNode.class, first, second)
                && !(kind == Kind.HOLDER && areBoth(Map.Entry.class, first, second))) {
            return otherClass(first);
        } else if (kind == Kind.OBJECT) {
            return fieldsMatch(type, first.source, first.parts, second.parts, depth);
        }
        return (Objects.deepEquals(first.content, second.content) || mismatch(Refusals::changed))
                && inOrderMatch(contentType(type), first.parts, second.parts, depth);
    }

    private static boolean areBoth(Class<?> type, Snapshot first, Snapshot second) {
        return type.isInstance(first.source) && type.isInstance(second.source);
    }

    private boolean fieldsMatch(
            @Nullable JavaType type, Object owner, @Nullable Object[] first, @Nullable Object[] second, int depth) {
        List<Layout.Part> parts = Layout.of(owner).parts;
        for (int i = 0; i < first.length; i++) {
            if (first[i] == second[i]) {
                continue;
            }
            Layout.Part part = parts.get(i);
            JavaType declared = type != null && first[i] instanceof Snapshot ? part.typeIn(type, owner) : null;
            Role role = Snapshotter.roleOf(part, owner, isCodec);
            owners.add(owner);
            filters += role == Role.FILTERED ? 1 : 0;
            boolean isMatch = isCutBackReference(first[i], second[i])
                    || (role == Role.STORED
                            ? matches(declared, first[i], second[i], depth + 1)
                            : unstoredMatches(role, declared, first[i], second[i], depth + 1));
            filters -= role == Role.FILTERED ? 1 : 0;
            owners.remove(owners.size() - 1);
            if (!isMatch && !(depth == 0 && mayLack.test(part.name()) && approximately())) {
                path.push(part.name());
                return false;
            }
        }
        return true;
    }

    private boolean isCutBackReference(@Nullable Object first, @Nullable Object second) {
        return filters > 0
                && second == null
                && owners.stream().anyMatch(owner -> owner == Snapshot.sourceOf(first))
                && approximately();
    }

    /** Compares a field that is not stored as it is. */
    private boolean unstoredMatches(
            Role role, @Nullable JavaType type, @Nullable Object first, @Nullable Object second, int depth) {
        if (!isSkipped(first) && !isSkipped(second) && matches(type, first, second, depth)) {
            return true;
        }
        isExact = false;
        Object value = Snapshot.sourceOf(first);
        if (role == Role.SKIPPED || value == null || value == Snapshot.sourceOf(second)) {
            return true;
        } else if (role == Role.CUSTOM) {
            boolean isContainer = value instanceof Collection || value instanceof Map;
            return second == null
                    ? mismatch(Refusals::changed)
                    : !isContainer
                            || (first instanceof Snapshot ours
                                    && second instanceof Snapshot theirs
                                    && containerMatches(type, ours, theirs));
        } else if (second == null
                && (value instanceof Collection<?> all
                        ? all.isEmpty()
                        : value instanceof Map<?, ?> map && map.isEmpty())) {
            return true;
        }
        if (second == null) {
            return mismatch(Refusals::ignored);
        }
        if (matches(type, laterOfFirst().take(value), laterOfSecond().take(Snapshot.sourceOf(second)), depth)) {
            return true;
        }
        if (role == Role.IGNORED) {
            path.clear();
        }
        refusal = Refusals::ignored;
        return false;
    }

    private static boolean isSkipped(@Nullable Object state) {
        return state instanceof Snapshot snapshot && snapshot.isSkipped;
    }

    /** Compares a collection's kind and comparator, but not its class: any implementation may replace it. */
    private boolean containerMatches(@Nullable JavaType type, Snapshot first, Snapshot second) {
        if (type != null && Jackson.losesOrder(type, /* hasNaturalOrder= */ true)) {
            return mismatch(field -> Refusals.unordered(field, type));
        }
        if (first.layout.kind != second.layout.kind) {
            boolean mayConvert = type != null
                    && !type.isJavaLangObject()
                    && first.layout.kind.isCollection()
                    && second.layout.kind.isCollection();
            if (!mayConvert) {
                return otherClass(first);
            }
            isExact = false;
        }
        Class<?> order = first.isPartial || first.isSkipped ? Snapshotter.orderOf(first.source) : null;
        if (order != null && order != Snapshotter.orderOf(second.source)) {
            return mismatch(field -> Refusals.changed(field + ".comparator", order));
        }
        return Objects.equals(first.content, second.content) || mismatch(Refusals::changed);
    }

    /**
     * Fields count only if the class is the declared type, or extends a concrete JDK collection. In other
     * implementations, such as Guava's or Kotlin's, they merely hold the elements.
     */
    private boolean ownFieldsMatch(@Nullable JavaType type, Snapshot first, Snapshot second, int depth) {
        Layout layout = first.layout;
        if (layout.parts.isEmpty()
                || !(layout.extendsCollection || (type != null && type.hasRawClass(first.source.getClass())))) {
            return true;
        }
        layout.parts.forEach(part -> Members.opened(part.field()));
        @Nullable Object[] fields = laterOfFirst().takeFields(first.source, layout);
        @Nullable
        Object[] copies =
                layout == second.layout ? laterOfSecond().takeFields(second.source, layout) : new Object[fields.length];
        return fieldsMatch(type, first.source, fields, copies, depth);
    }

    private boolean elementsMatch(@Nullable JavaType type, Snapshot first, Snapshot second, int depth) {
        boolean isMap = first.layout.kind == Kind.MAP;
        JavaType content = contentType(type);
        if (first.parts.length != second.parts.length
                || !(isMap || first.layout.kind == Kind.SET || second.layout.kind == Kind.SET)) {
            return inOrderMatch(content, first.parts, second.parts, depth);
        }
        @Nullable Object[] ours = isMap ? first.keys : first.parts;
        @Nullable Object[] theirs = isMap ? second.keys : second.parts;
        JavaType keyType = !isMap || type == null
                ? content
                : Objects.requireNonNullElse(type.getKeyType(), TypeFactory.unknownType());
        Matching matching = null;
        for (int i = 0; i < ours.length; i++) {
            int index = i;
            if (matching != null || ours[i] != theirs[i]) {
                matching = matching != null ? matching : new Matching(theirs, /* alreadyFound= */ i);
                index = find(matching, keyType, ours[i], theirs, depth);
            }
            if (index == Matching.NONE
                    || (isMap && !matches(content, first.parts[i], second.parts[index], depth + 1))) {
                return false;
            }
        }
        return true;
    }

    private int find(
            Matching matching, @Nullable JavaType type, @Nullable Object state, @Nullable Object[] among, int depth) {
        IntPredicate isMatch = index -> {
            boolean wasExact = isExact;
            if ((state != null || among[index] == null) && matches(type, state, among[index], depth + 1)) {
                return true;
            }
            isExact = wasExact;
            return false;
        };
        int index = matching.find(state, isMatch);
        // An inexact match may have another hash. The search also leaves a mismatch to report.
        return index != Matching.NONE ? index : matching.findAny(isMatch);
    }

    private boolean inOrderMatch(
            @Nullable JavaType type, @Nullable Object[] first, @Nullable Object[] second, int depth) {
        for (int i = 0; i < Math.min(first.length, second.length); i++) {
            if (!matches(type, first[i], second[i], depth + 1)) {
                return false;
            }
        }
        return first.length == second.length || mismatch(Refusals::changed);
    }

    private static @Nullable JavaType contentType(@Nullable JavaType type) {
        return type == null ? null : Objects.requireNonNullElse(type.getContentType(), TypeFactory.unknownType());
    }

    private Snapshotter laterOfFirst() {
        if (laterOfFirst == null) {
            laterOfFirst = new Snapshotter(isCodec);
        }
        return laterOfFirst;
    }

    private Snapshotter laterOfSecond() {
        if (laterOfSecond == null) {
            laterOfSecond = new Snapshotter(isCodec);
        }
        return laterOfSecond;
    }

    private boolean approximately() {
        isExact = false;
        return true;
    }

    private boolean otherClass(Object state) {
        Class<?> lost = Objects.requireNonNull(Snapshot.sourceOf(state)).getClass();
        return mismatch(field -> Refusals.changed(field, lost));
    }

    private boolean mismatch(Function<String, IllegalArgumentException> error) {
        path.clear();
        refusal = error;
        return false;
    }
}

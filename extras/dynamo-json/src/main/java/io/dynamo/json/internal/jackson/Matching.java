package io.dynamo.json.internal.jackson;

import io.dynamo.json.internal.jackson.Layout.Kind;
import io.dynamo.json.internal.jackson.Layout.Role;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds states among the elements of a set, or among the keys of a map. Each is found at most once. It calls no
 * application's {@code equals} or {@code hashCode}, which may overlook a field.
 */
public final class Matching {
    public static final int NONE = -1;

    private static final long FNV_PRIME = 0x100000001b3L;

    private final @Nullable Object[] states;
    private final boolean[] isFound;
    /** By index: the latest search that has tested it. A second test of nested sets would take exponential time. */
    private final int[] testedIn;

    private int searches;
    private int next;
    // Both are null while the states are asked for in their own order, as they usually are.
    private @Nullable Map<Object, Integer> firstByKey;
    private int @Nullable [] nextWithKey;

    /** Begins a search in which the given number of leading states are already found. */
    public Matching(@Nullable Object[] states, int alreadyFound) {
        this.states = states;
        this.isFound = new boolean[states.length];
        this.testedIn = new int[states.length];
        this.next = alreadyFound;
        Arrays.fill(isFound, 0, alreadyFound, true);
    }

    public boolean isFound(int index) {
        return isFound[index];
    }

    /** Returns the index of a state with the same hash that passes a test; {@link #NONE} if there is none. */
    public int find(@Nullable Object state, IntPredicate isMatch) {
        searches++;
        if (next < states.length && (firstByKey == null || states[next] == state) && passes(next, isMatch)) {
            return found(next);
        }
        if (firstByKey == null || nextWithKey == null) {
            firstByKey = new HashMap<>(2 * states.length);
            nextWithKey = new int[states.length];
            for (int i = states.length - 1; i >= 0; i--) {
                nextWithKey[i] = Objects.requireNonNullElse(firstByKey.put(keyOf(states[i]), i), NONE);
            }
        }
        for (int i = firstByKey.getOrDefault(keyOf(state), NONE); i != NONE; i = nextWithKey[i]) {
            if (passes(i, isMatch)) {
                return found(i);
            }
        }
        return NONE;
    }

    /** Tests the remaining states, whatever their hash. Call it after {@link #find} has returned {@link #NONE}. */
    int findAny(IntPredicate isMatch) {
        for (int i = 0; i < states.length; i++) {
            if (passes(i, isMatch)) {
                return found(i);
            }
        }
        return NONE;
    }

    private boolean passes(int index, IntPredicate isMatch) {
        boolean isNew = !isFound[index] && testedIn[index] != searches;
        testedIn[index] = searches;
        return isNew && isMatch.test(index);
    }

    private int found(int index) {
        isFound[index] = true;
        next = index + 1;
        return index;
    }

    /** A hash map orders strings with equal hash codes, so even those are found quickly. */
    private static Object keyOf(@Nullable Object state) {
        return state instanceof String ? state : hash(state);
    }

    /** Hashes what is stored of a state. It has 64 bits, because equal hash codes are easy to construct. */
    private static long hash(@Nullable Object state) {
        if (state instanceof Snapshot snapshot) {
            if (snapshot.source instanceof Optional && !snapshot.isSkipped) {
                return hash(snapshot.parts[0]); // A null is read as an empty one.
            }
            if (snapshot.hash == 0 && !snapshot.isSkipped) {
                snapshot.hash = 1; // ends a cycle
                snapshot.hash = hashOfParts(snapshot) | 1;
            }
            return snapshot.hash;
        } else if (state == null) {
            return 0;
        } else if (state instanceof Record) {
            return hashOfFields(Layout.of(state), Snapshot.fieldsOf(state));
        } else if (state instanceof Number number) {
            return state instanceof Long ? number.longValue() : Double.doubleToLongBits(number.doubleValue());
        }
        String text = state instanceof Enum<?> constant ? constant.name() : state.toString();
        long hash = 0;
        for (int i = 0; i < text.length(); i++) {
            hash = (hash ^ text.charAt(i)) * FNV_PRIME;
        }
        return hash;
    }

    private static long hashOfParts(Snapshot snapshot) {
        if (snapshot.layout.kind == Kind.OBJECT) {
            return hashOfFields(snapshot.layout, snapshot.parts);
        }
        // A sum ignores the order, which may differ between a set and its copy.
        long hash = Arrays.deepHashCode(new Object[] {snapshot.content});
        for (int i = 0; i < snapshot.parts.length; i++) {
            hash += mix(hash(snapshot.parts[i]) + (snapshot.keys.length == 0 ? 0 : mix(hash(snapshot.keys[i]))));
        }
        return hash;
    }

    private static long hashOfFields(Layout layout, @Nullable Object[] fields) {
        long hash = 0;
        for (int i = 0; i < fields.length; i++) {
            hash = mix(hash + (layout.parts.get(i).role() == Role.STORED ? hash(fields[i]) : 0));
        }
        return hash;
    }

    private static long mix(long bits) {
        long product = (bits + 1) * 0x9E3779B97F4A7C15L;
        return product ^ (product >>> 29);
    }
}

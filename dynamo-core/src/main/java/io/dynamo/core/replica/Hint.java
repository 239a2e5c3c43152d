package io.dynamo.core.replica;

import java.util.List;
import java.util.TreeSet;

/**
 * Names the primaries that a hint is for (Dynamo §4.6).
 *
 * @param targets the node ids of the primaries that have not acknowledged the record, sorted
 * @param sinceMillis when the first write of the hint was stored, in milliseconds since 1970
 */
public record Hint(List<String> targets, long sinceMillis) {

    /** No hint: the node stores the record as one of its primaries. */
    public static final Hint NONE = new Hint(List.of(), 0);

    /** Sorts the targets. */
    public Hint {
        targets = List.copyOf(new TreeSet<>(targets));
    }

    /** Returns whether no primary waits for the record. */
    public boolean isNone() {
        return targets.isEmpty();
    }

    /** Adds targets. The hint keeps its age. */
    public Hint with(List<String> more, long nowMillis) {
        if (targets.containsAll(more)) {
            return this;
        }
        TreeSet<String> all = new TreeSet<>(targets);
        all.addAll(more);
        return new Hint(List.copyOf(all), isNone() ? nowMillis : sinceMillis);
    }

    /** Removes a target that has acknowledged the record. */
    public Hint without(String target) {
        return new Hint(targets.stream().filter(one -> !one.equals(target)).toList(), sinceMillis);
    }
}

package io.dynamo.backup;

import io.dynamo.internal.operation.Operation;
import java.util.Objects;

/** Checks and combines the key prefixes of a backup and a restore. The empty prefix stands for all keys. */
final class Prefixes {
    private Prefixes() {}

    /** Refuses the empty prefix, because an unset variable must not select all keys. */
    static String check(String prefix) {
        if (!Operation.isValidKey(Objects.requireNonNull(prefix, "prefix"))) {
            throw new IllegalArgumentException("prefix " + (prefix.isEmpty() ? "is empty" : "has an unpaired surrogate")
                    + "; allowed: text of at least one character. For all keys, give no prefix");
        }
        return prefix;
    }

    /** Returns the prefix of the keys that a restore selects and its file covers. */
    static String intersect(String selected, String saved) {
        if (!selected.startsWith(saved) && !saved.startsWith(selected)) {
            throw new IllegalArgumentException(
                    "prefix = " + selected + "; the backup has only keys with the prefix " + saved);
        }
        return selected.length() > saved.length() ? selected : saved;
    }
}

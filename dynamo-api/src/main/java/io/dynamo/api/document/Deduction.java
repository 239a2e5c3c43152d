package io.dynamo.api.document;

import io.dynamo.api.document.Document.Dot;
import java.util.Comparator;

/**
 * Records how much of another actor's share of a sum was removed. If that actor has added more concurrently, only the
 * excess counts. If the share has since been compacted, the deduction removes the base of the sum.
 *
 * @param actor the owner of the share, or {@link #BASE}
 * @param path the hash of the sum's path, so that a removed name is not stored
 * @param counter the owner's counter at the last add that the removal has seen
 * @param total the share's total after that add
 * @param dot the removal
 */
record Deduction(long actor, long path, long counter, long total, Dot dot) {
    /** The pseudo-actor that owns the base of every sum. No real actor has this id. */
    static final long BASE = 0;

    static final Comparator<Deduction> ORDER = Comparator.comparingLong(Deduction::actor)
            .thenComparingLong(Deduction::path)
            .thenComparingLong(Deduction::counter)
            .thenComparing(Deduction::dot, Dot.ORDER);

    /** Returns the 64-bit FNV-1a hash of a path's characters. */
    static long hash(String path) {
        long hash = 0xcbf29ce484222325L;
        for (int i = 0; i < path.length(); i++) {
            hash = (hash ^ path.charAt(i)) * 0x100000001b3L;
        }
        return hash;
    }
}

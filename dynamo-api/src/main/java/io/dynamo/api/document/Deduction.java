package io.dynamo.api.document;

import io.dynamo.api.document.Document.Dot;
import java.util.Comparator;

/**
 * Records that an update has removed another actor's share of a {@linkplain Slot sum}.
 *
 * <p>Dropping the share is not enough. A share is a running total, so a concurrent add would bring all of it back. For
 * example, an update removes a share of 5 while its actor adds 2. The merge keeps the new share of 7, and the deduction
 * of 5 makes the sum 2. If the share has been compacted meanwhile, the deduction removes the whole base of the sum.
 *
 * @param actor the actor whose share was removed; {@link #BASE} if the base was removed
 * @param pathHash the hash of the sum's path, so that a removed name is not stored
 * @param counter that actor's update counter at the last add that the removal has seen
 * @param total the share's total after that add
 * @param dot the id of the update that has removed the share
 */
record Deduction(long actor, long pathHash, long counter, long total, Dot dot) {
    /** The pseudo-actor that owns the base of every sum. No real actor has this id. */
    static final long BASE = 0;

    /** Multiplying by this number makes the top bits of a hash depend on all others. */
    static final long FIBONACCI = 0x9E3779B97F4A7C15L;

    static final Comparator<Deduction> ORDER = Comparator.comparingLong(Deduction::actor)
            .thenComparingLong(Deduction::pathHash)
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

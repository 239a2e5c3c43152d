package io.dynamo.core.versioning;

import io.dynamo.api.WriteId;

/**
 * The unique id of one write of one key (Dynamo §4.4): the paper's (node, counter) pair.
 *
 * @param actor the actor that minted it
 * @param counter the actor's count of writes to this key, from 1
 */
public record Dot(Actor actor, long counter) implements Comparable<Dot> {

    /** Below the largest long, so that adding one never overflows. */
    static final long COUNTER_MAX = Long.MAX_VALUE - 1;

    /** Checks the range. */
    public Dot {
        if (counter < 1 || counter > COUNTER_MAX) {
            throw new IllegalArgumentException("counter = " + counter + "; 1 to " + COUNTER_MAX + " are allowed");
        }
    }

    /**
     * Returns the dot of every retry of a write. Coordinators that do not know of each other mint the same version with
     * it, and it proves that a version of the first attempt is a copy (ADR 0003).
     *
     * @return derived from the write id alone
     */
    public static Dot ofRetry(WriteId id) {
        return new Dot(Actor.ofRetry(id), 1);
    }

    @Override
    public int compareTo(Dot other) {
        int byActor = actor.compareTo(other.actor);
        return byActor != 0 ? byActor : Long.compare(counter, other.counter);
    }

    @Override
    public String toString() {
        return actor + ":" + counter;
    }
}

package io.dynamo.core.versioning;

import io.dynamo.api.WriteId;

/**
 * The unique id of one write of one key (Dynamo §4.4): the paper's (node, counter) pair.
 *
 * @param actor the writer that created it
 * @param counter the actor's count of writes to this key, from 1
 */
public record Dot(Actor actor, long counter) implements Comparable<Dot> {

    /** Below the largest long, so that adding one never overflows. */
    static final long COUNTER_MAX = Long.MAX_VALUE - 1;

    public Dot {
        if (counter < 1 || counter > COUNTER_MAX) {
            throw new IllegalArgumentException("counter = " + counter + "; 1 to " + COUNTER_MAX + " are allowed");
        }
    }

    /**
     * Returns the dot that all retries of a write share. It depends only on the write id, so independent coordinators
     * create the same version. The first attempt has an ordinary dot; {@code Retries} treats both versions as one.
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

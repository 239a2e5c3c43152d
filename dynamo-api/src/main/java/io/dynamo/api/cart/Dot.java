package io.dynamo.api.cart;

/**
 * Identifies one stamped change of a cart.
 *
 * @param counter the number of the change among the actor's changes, from 1
 */
record Dot(long actor, long counter) implements Comparable<Dot> {

    @Override
    public int compareTo(Dot other) {
        int byActor = Long.compare(actor, other.actor);
        return byActor != 0 ? byActor : Long.compare(counter, other.counter);
    }
}

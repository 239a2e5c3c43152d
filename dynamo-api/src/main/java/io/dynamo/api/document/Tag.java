package io.dynamo.api.document;

/** A time, made unique by a random number. Names an update, or by its end an actor. */
record Tag(long millis, long random) implements Comparable<Tag> {

    /** Returns the lowest tag of a time. */
    static Tag first(long millis) {
        return new Tag(millis, Long.MIN_VALUE);
    }

    /** Returns this tag, or if it is not above the other one, a tag just above it that is as unlikely to repeat. */
    Tag above(Tag other) {
        if (compareTo(other) > 0) {
            return this;
        }
        long next = other.random + 1 + (random >>> Integer.SIZE);
        return new Tag(next > other.random ? other.millis : other.millis + 1, next);
    }

    @Override
    public int compareTo(Tag other) {
        return millis != other.millis ? Long.compare(millis, other.millis) : Long.compare(random, other.random);
    }
}

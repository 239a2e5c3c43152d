package io.dynamo.internal.claim;

/**
 * Identifies and orders the attempts to change the claim of a key.
 *
 * @param round at least the time of the attempt in milliseconds, so that ballots still grow after a record has expired
 * @param random distinguishes the ballots of one round
 */
record Ballot(long round, long random) {
    static final Ballot NONE = new Ballot(0, 0);

    boolean isAbove(Ballot other) {
        return round != other.round ? round > other.round : random > other.random;
    }
}

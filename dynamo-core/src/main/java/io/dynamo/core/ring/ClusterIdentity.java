package io.dynamo.core.ring;

import java.util.HexFormat;
import java.util.random.RandomGenerator;

/**
 * The random values that are generated when a cluster is bootstrapped. They never change.
 *
 * @param id distinguishes the cluster from others; not secret
 * @param tokenKey signs the contexts that are given to clients; known to members only. Any client could test guesses of
 *     this key against a token, so it is not derived from a secret that a person has chosen.
 */
public record ClusterIdentity(long id, String tokenKey) {

    /** The identity of a state that is only used to calculate placements. */
    static final ClusterIdentity NONE = new ClusterIdentity(0, "");

    public static ClusterIdentity generate(RandomGenerator random) {
        long id = random.nextLong() | 1; // never 0, which is the id of NONE
        HexFormat hex = HexFormat.of();
        return new ClusterIdentity(id, hex.toHexDigits(random.nextLong()) + hex.toHexDigits(random.nextLong()));
    }

    /** Returns the id only, because the token key is secret. */
    @Override
    public String toString() {
        return HexFormat.of().toHexDigits(id);
    }
}

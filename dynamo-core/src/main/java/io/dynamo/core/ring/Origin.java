package io.dynamo.core.ring;

import java.util.HexFormat;
import java.util.random.RandomGenerator;

/**
 * The random values that are generated when a cluster is founded. They never change.
 *
 * @param id distinguishes it from other clusters; public
 * @param tokenKey signs its context tokens; known to members only. Any client could test guesses of this key against a
 *     token, so it is not derived from a secret that a person has chosen.
 */
public record Origin(long id, String tokenKey) {

    /** The origin of a state that no node runs on. */
    static final Origin NONE = new Origin(0, "");

    public static Origin draw(RandomGenerator random) {
        long id = random.nextLong() | 1;
        HexFormat hex = HexFormat.of();
        return new Origin(id, hex.toHexDigits(random.nextLong()) + hex.toHexDigits(random.nextLong()));
    }

    /** Leaves the key out. */
    @Override
    public String toString() {
        return HexFormat.of().toHexDigits(id);
    }
}

package io.dynamo.internal.claim;

import java.time.Instant;
import java.util.Optional;

/**
 * The value on which the claimants of a key agree.
 *
 * @param owner empty if the key is free
 * @param endMillis when the claim expires, in milliseconds since the Unix epoch
 */
public record Claim(String owner, long endMillis) {
    static final long NEVER = Long.MAX_VALUE;
    static final Claim FREE = new Claim("", 0);

    /** Returns when the claim expires; empty if it never does. */
    public Optional<Instant> end() {
        return endMillis == NEVER ? Optional.empty() : Optional.of(Instant.ofEpochMilli(endMillis));
    }

    public boolean isHeldAt(long millis) {
        return millis < endMillis;
    }
}

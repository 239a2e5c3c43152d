package io.dynamo.internal.claim;

import java.time.Instant;
import java.util.Optional;
import java.util.function.UnaryOperator;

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

    /** Describes this claim at a time, for tools. {@code quote} turns a text into a JSON string. */
    public String toJson(long millis, UnaryOperator<String> quote) {
        String expiry = end().map(Instant::toString).map(quote).orElse("null");
        return isHeldAt(millis)
                ? "{\"owner\":" + quote.apply(owner) + ",\"expiry\":" + expiry + "}"
                : "{\"free\":true}";
    }
}

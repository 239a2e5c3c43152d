package io.dynamo.internal.claim;

/**
 * The value on which the claimants of a key agree.
 *
 * @param owner empty if the key is free
 * @param endMillis when the claim expires, in milliseconds since the Unix epoch
 */
record Claim(String owner, long endMillis) {
    static final long NEVER = Long.MAX_VALUE;
    static final Claim FREE = new Claim("", 0);

    boolean isHeldAt(long millis) {
        return millis < endMillis;
    }
}

package io.dynamo.api;

/**
 * Specifies when a written value expires: after a time to live (TTL), at a fixed time, or never.
 * Applications use {@link Option#expiresAfter}.
 *
 * <p><b>Internal:</b> only the modules of this library use it, and any release may change it.
 *
 * @param afterMillis the lifetime; 0 if there is none
 * @param atMillis the fixed time, in milliseconds since the Unix epoch; 0 if there is none
 * @param isKept whether this is {@link #KEEP}
 * @hidden
 */
public record Expiry(long afterMillis, long atMillis, boolean isKept) {
    /** The value never expires. */
    public static final Expiry NEVER = new Expiry(0, 0);

    /** The value expires with the one that its writer has read. If there was none, the store's setting applies. */
    public static final Expiry KEEP = new Expiry(0, 0, true);

    // 3650 days, the limit of Option.expiresAfter.
    private static final long AFTER_MILLIS_MAX = 3_650L * 24 * 60 * 60 * 1_000;

    /** Validates the arguments. */
    public Expiry {
        if (afterMillis < 0 || afterMillis > AFTER_MILLIS_MAX || atMillis < 0) {
            throw new IllegalArgumentException("afterMillis = " + afterMillis + ", atMillis = " + atMillis);
        }
    }

    /** Creates an expiry that a write sets. */
    public Expiry(long afterMillis, long atMillis) {
        this(afterMillis, atMillis, false);
    }

    /**
     * Returns the time at which the value expires.
     *
     * @param createdMillis the time at which its version is created
     * @return milliseconds since the Unix epoch; 0 for never
     */
    public long endMillis(long createdMillis) {
        return afterMillis == 0 ? atMillis : Math.max(1, createdMillis + afterMillis);
    }
}

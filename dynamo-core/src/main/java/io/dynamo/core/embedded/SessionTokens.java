package io.dynamo.core.embedded;

import io.dynamo.api.Context;
import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.coordinator.SessionGuarantee;
import io.dynamo.core.versioning.ContextTokens;
import io.dynamo.core.versioning.HybridClock;
import io.dynamo.core.versioning.KnownIncarnations;
import io.dynamo.internal.update.OverwrittenContext;
import java.util.function.LongSupplier;

/** Turns contexts that are given as session tokens into guarantees for reads (Dynamo §6.4). Thread-safe. */
final class SessionTokens {

    private final NodeSettings settings;
    private final ContextTokens tokens;
    private final LongSupplier wallMillis;
    private final KnownIncarnations incarnations;

    SessionTokens(
            NodeSettings settings, ContextTokens tokens, LongSupplier wallMillis, KnownIncarnations incarnations) {
        this.settings = settings;
        this.tokens = tokens;
        this.wallMillis = wallMillis;
        this.incarnations = incarnations;
    }

    /**
     * Returns the guarantee of a token. A token is as old as the newest write that it has seen. After
     * {@code session.lifetime} that write may be purged, so a read could wait for it forever. In a younger token, only
     * entries of ended incarnations may have been pruned.
     */
    SessionGuarantee of(Context token, String store, long generation, byte[] key) {
        checkSupported(store);
        ContextTokens.Seen seen = tokens.open(unwrap(token, false), ContextTokens.scope(store, generation), key);
        long lifetimeStartMillis =
                wallMillis.getAsLong() - settings.requests().sessionLifetime().toMillis();
        long newestMillis = HybridClock.millis(seen.highestTimestamp());
        // A timestamp from a wrong clock gives no age, and a read must not wait for such a token after its writes may
        // have been purged.
        boolean isFromTheFuture = newestMillis
                > wallMillis.getAsLong() + settings.requests().clockSkewMax().toMillis();
        boolean isExpired = (newestMillis != 0 && newestMillis < lifetimeStartMillis) || isFromTheFuture;
        return new SessionGuarantee(seen.causal(), isExpired, lifetimeStartMillis, incarnations::isRunning);
    }

    /** Throws if the reads of a store cannot have a session. */
    void checkSupported(String store) {
        if (settings.store(store).clockTruncation().isPresent()) {
            throw new IllegalArgumentException("option session cannot be used with store " + store + ": with stores."
                    + store + ".clock-truncation = "
                    + settings.store(store).clockTruncation().orElseThrow()
                    + " a read cannot tell whether it has all writes of its session; remove the option or the setting");
        }
    }

    /** Selects a part of an {@link OverwrittenContext}. A context that this process has made is not encoded for that. */
    static Context unwrap(Context context, boolean isWrite) {
        return context instanceof ContextTokens.Seen ? context : OverwrittenContext.unwrap(context, isWrite);
    }
}

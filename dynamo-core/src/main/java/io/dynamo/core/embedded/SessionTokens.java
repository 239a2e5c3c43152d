package io.dynamo.core.embedded;

import io.dynamo.api.Context;
import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.coordinator.SessionGuarantee;
import io.dynamo.core.versioning.ContextTokens;
import io.dynamo.core.versioning.HybridClock;
import io.dynamo.core.versioning.Incarnation;
import io.dynamo.core.versioning.KnownIncarnations;
import io.dynamo.internal.operation.DocumentContext;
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
     * Returns the guarantee that a read with this token must meet: to include the writes that the token has seen. The
     * age of a token is that of its newest write. A token older than {@code session.lifetime} is expired: its writes
     * may have been deleted without a trace, so a read could wait for them forever. Even for a younger token, replicas
     * may have pruned the version vector entries of past {@linkplain Incarnation incarnations} of a node, so the
     * guarantee also names the incarnations that are still running.
     */
    SessionGuarantee guaranteeOf(Context token, String store, long generation, byte[] key) {
        checkSupported(store);
        ContextTokens.Seen seen = tokens.verify(unwrap(token, false), ContextTokens.scope(store, generation), key);
        long lifetimeStartMillis =
                wallMillis.getAsLong() - settings.requests().sessionLifetime().toMillis();
        long newestMillis = HybridClock.millis(seen.highestTimestamp());
        // A token from the future has an unknown age, so its writes may have been purged too: treat it as expired.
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

    /**
     * Some contexts are a pair ({@link OverwrittenContext}), with one part for writes and one for reads. Returns the
     * part that applies, or any other context as it is. An already decoded context is never a pair, and skips the
     * check.
     */
    static Context unwrap(Context context, boolean isWrite) {
        Context versions = DocumentContext.versionsOf(context);
        return versions instanceof ContextTokens.Seen ? versions : OverwrittenContext.unwrap(versions, isWrite);
    }
}

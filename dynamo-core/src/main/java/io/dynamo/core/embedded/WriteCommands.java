package io.dynamo.core.embedded;

import io.dynamo.api.Expiry;
import io.dynamo.api.LimitExceededException;
import io.dynamo.api.Outcome;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.WriteId;
import io.dynamo.api.WriteIdException;
import io.dynamo.api.admin.StoreMode;
import io.dynamo.api.document.Document;
import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.node.NodeCore;
import io.dynamo.core.runtime.NodeServices;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.ContextTokens;
import io.dynamo.core.versioning.HybridClock;
import io.dynamo.core.versioning.Lifetime;
import io.dynamo.core.versioning.Observed;
import io.dynamo.core.versioning.WriteCommand;
import io.dynamo.spi.internal.ByteStore.Attempt;
import io.dynamo.spi.internal.ByteStore.Write;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Checks the writes of one store, and translates them into commands for a coordinator. Thread-safe. */
final class WriteCommands {
    private final NodeCore node;
    private final NodeServices services;
    private final NodeSettings settings;
    private final String store;
    private final Expiry defaultExpiry;
    private final Supplier<StoreMode> mode;

    WriteCommands(NodeCore node, String store, Expiry defaultExpiry, Supplier<StoreMode> mode) {
        this.node = node;
        this.services = node.services();
        this.settings = node.settings();
        this.store = store;
        this.defaultExpiry = defaultExpiry;
        this.mode = mode;
    }

    /** Refuses a value that is too large, and a caller's {@link WriteId} whose time is out of range. */
    void check(String key, Write write) {
        int valueMax = settings.limits().valueBytesMax();
        if (write.value() != null && write.value().length > valueMax) {
            String obstacle = Document.isEncoded(write.value()) ? node.routing().completeReadObstacle() : "";
            throw new LimitExceededException("the value of " + store + "/" + key + " has " + write.value().length
                    + " bytes; limits.value is " + valueMax + " bytes"
                    + (obstacle.isEmpty() ? "" : "; a document cannot compact its metadata while " + obstacle));
        }
        if (write.attempt() == Attempt.ANONYMOUS) {
            return;
        }
        long age = services.clock().millis() - write.id().epochMillis();
        long retentionMillis = settings.requests().idTtl().toMillis();
        long skewMillis = skewMillis();
        // An old retry is not refused here: the coordinator may still know its first attempt, and return that result.
        if (-age > skewMillis || (age > retentionMillis && !write.attempt().isRetry())) {
            throw new WriteIdException(
                    "write id " + write.id() + " is " + age + " ms old; allowed: up to write-id.retention = "
                            + retentionMillis + " ms, and ahead by up to clock.skew-max = " + skewMillis + " ms",
                    Outcome.NOT_APPLIED,
                    write.id());
        }
    }

    /** Returns the command of a write. {@code seen} is its verified context, or null if it is blind. */
    WriteCommand of(Write write, ContextTokens.@Nullable Seen seen, RequestOptions options) {
        // A delete may carry CRDT metadata for its tombstone. If that is too large, drop it rather than fail.
        byte[] tombstoneMetadata = write.tombstoneMetadata();
        boolean keepsTombstoneMetadata = tombstoneMetadata != null
                && tombstoneMetadata.length <= settings.limits().valueBytesMax();
        Observed observed = seen == null ? Observed.NOTHING : seen.observed();
        boolean isKept = Expiry.KEEP.equals(write.expiry());
        Expiry expiry =
                isKept ? observed.keptExpiry(defaultExpiry) : Objects.requireNonNullElse(write.expiry(), defaultExpiry);
        boolean isDelete = write.value() == null;
        Observed.Target target = seen == null
                ? Observed.Target.NOTHING
                : write.isByKey() && !options.restored() ? Observed.Target.KEY : Observed.Target.SEEN;
        boolean removesOnlySeen = isDelete && seen != null && !write.isByKey() && mode.get() != StoreMode.SIBLINGS;
        return new WriteCommand(
                write.id(),
                seen == null ? CausalContext.EMPTY : seen.causal(),
                /* blind= */ seen == null,
                observed.timestamp(),
                write.value(),
                expiry,
                write.attempt(),
                options.restored(),
                write.sinceMillis(),
                keepsTombstoneMetadata ? tombstoneMetadata : null,
                isDelete
                        ? Lifetime.UNKNOWN
                        : observed.nextLifetime(
                                expiry, isKept, target, write.id().epochMillis(), skewMillis()),
                removesOnlySeen ? precedenceBelow(observed) : 0);
    }

    /**
     * Returns the precedence of a tombstone that hides the versions that the winner seen has hidden, and no others. A
     * winner from a wrong clock may have been replaced by any timestamp (ADR 0036).
     */
    private long precedenceBelow(Observed observed) {
        long trustedMillis = services.clock().millis() + skewMillis();
        return HybridClock.millis(observed.precedence()) > trustedMillis ? 1 : Math.max(1, observed.precedence() - 1);
    }

    private long skewMillis() {
        return settings.requests().clockSkewMax().toMillis();
    }
}

package io.dynamo.spi;

import io.dynamo.api.Context;
import io.dynamo.api.Option;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The options of one operation. The last {@link Option} of each kind wins; an option that was not given is null.
 *
 * @param r the answers that a read needs
 * @param pr how many of them must come from primaries
 * @param askAll whether a read asks all N replicas at once
 * @param session the versions that a read must include; {@link Context#none()} without a session
 * @param after the key after which a scan begins; empty to begin at the start
 * @param w the acknowledgements that a write needs
 * @param pw how many of them must come from primaries
 * @param durable how many of them must be synced to disk
 * @param expiry when a written value expires
 * @param id the id that the caller has given to a write
 * @param timeoutAtMost an upper limit for the timeout, however it was set
 * @param restored whether the limits of a restore apply
 * @param trace whether to record the steps
 */
public record RequestOptions(
        @Nullable Integer r,
        @Nullable Integer pr,
        boolean askAll,
        Context session,
        String after,
        @Nullable Integer w,
        @Nullable Integer pw,
        @Nullable Integer durable,
        @Nullable Expiry expiry,
        Option.@Nullable Id id,
        @Nullable Duration timeout,
        @Nullable Duration timeoutAtMost,
        boolean restored,
        boolean trace) {

    /** The options of an operation without any. */
    public static final RequestOptions NONE = gather(Map.of());

    /** The operations, each with the options that apply to it besides the timeouts. */
    public enum Verb {
        /** Reads a key. */
        GET("get", "r pr askAll session trace"),
        /** Lists keys. */
        KEYS("keys", "r pr askAll"),
        /** Reads the entries with a prefix. */
        SCAN("scan", "r pr askAll after"),
        /** Reads many keys. */
        GET_ALL("getAll", "r pr askAll"),
        /** Replaces the values of many keys. */
        PUT_ALL("putAll", "r pr askAll w pw durable expiresAfter expiresAt neverExpires"),
        /** Writes with a context. */
        PUT("put", "w pw durable writeId retryOf trace expiresAfter expiresAt neverExpires restored"),
        /** Deletes with a context. */
        DELETE("delete", "w pw durable writeId retryOf trace"),
        /** Reads a context, and writes with it. */
        REPLACE("put", "r pr askAll session w pw durable writeId retryOf trace expiresAfter expiresAt neverExpires"),
        /** Reads a context, and deletes with it. */
        REMOVE("delete", "r pr askAll session w pw durable writeId retryOf trace"),
        /** Reads, changes and writes. */
        UPDATE("update", "r pr askAll session w pw durable retryOf expiresAfter expiresAt neverExpires");

        private final String method;

        @SuppressWarnings("ImmutableEnumChecker") // List.of
        private final List<String> options;

        Verb(String method, String options) {
            this.method = method;
            this.options = List.of((options + " timeout timeoutAtMost").split(" "));
        }

        /** {@return the name of the store's method} */
        @Override
        public String toString() {
            return method;
        }
    }

    /**
     * Collects the options of an operation.
     *
     * @throws IllegalArgumentException if one does not apply to the operation
     */
    public static RequestOptions of(Verb verb, Option... options) {
        if (options.length == 0) {
            return NONE;
        }
        Map<String, Option> byKind = new HashMap<>();
        for (Option option : options) {
            String name = name(option);
            if (!verb.options.contains(name)) {
                throw new IllegalArgumentException(
                        "option " + name + " does not apply to this call of " + verb + "; allowed: " + verb.options);
            }
            byKind.put(expiry(option) != null ? "expiry" : option instanceof Option.Id ? "id" : name, option);
        }
        return gather(byKind);
    }

    /**
     * Returns the timeout of the operation.
     *
     * @param configured the timeout that applies if no option sets one
     * @return nanoseconds
     */
    public long timeoutNanos(Duration configured) {
        long nanos = TimeUnit.NANOSECONDS.convert(timeout == null ? configured : timeout);
        // Half of the range leaves room for the deadlines that are computed from it.
        return Math.min(
                nanos, timeoutAtMost == null ? Long.MAX_VALUE / 2 : TimeUnit.NANOSECONDS.convert(timeoutAtMost));
    }

    /**
     * Refuses a timeout within which a write could no longer be retried safely.
     *
     * @param retention how long the nodes remember write ids
     * @throws IllegalArgumentException if the timeout is longer
     */
    public void checkWriteTimeout(Duration retention) {
        if (timeout != null && timeoutNanos(retention) > retention.toNanos()) {
            throw new IllegalArgumentException("timeout = " + TimeUnit.MILLISECONDS.convert(timeout)
                    + " ms; allowed for a write: at most write-id.retention = " + retention.toMillis() + " ms");
        }
    }

    private static RequestOptions gather(Map<String, Option> given) {
        return new RequestOptions(
                count(given.get("r")),
                count(given.get("pr")),
                given.containsKey("askAll"),
                given.get("session") instanceof Option.Session session ? session.seen() : Context.none(),
                given.get("after") instanceof Option.After after ? after.key() : "",
                count(given.get("w")),
                count(given.get("pw")),
                count(given.get("durable")),
                expiry(given.get("expiry")),
                given.get("id") instanceof Option.Id id ? id : null,
                given.get("timeout") instanceof Option.Timeout timeout ? timeout.limit() : null,
                given.get("timeoutAtMost") instanceof Option.Timeout atMost ? atMost.limit() : null,
                given.containsKey("restored"),
                given.containsKey("trace"));
    }

    private static @Nullable Integer count(@Nullable Option option) {
        return option instanceof Option.Replicas replicas ? replicas.count() : null;
    }

    private static @Nullable Expiry expiry(@Nullable Option option) {
        if (option instanceof Option.Lifetime limited) {
            return new Expiry(limited.lifetime().toMillis(), 0);
        }
        if (option instanceof Option.End fixed) {
            return new Expiry(0, fixed.end().toEpochMilli());
        }
        return option == Option.Flag.NEVER_EXPIRES ? Expiry.NEVER : null;
    }

    /** Returns the name of the method that creates an option. */
    private static String name(Option option) {
        if (option instanceof Option.Replicas replicas) {
            return replicas.kind().name().toLowerCase(Locale.ROOT);
        } else if (option instanceof Option.Flag flag) {
            return switch (flag) {
                case ASK_ALL -> "askAll";
                case RESTORED -> "restored";
                case TRACE -> "trace";
                case NEVER_EXPIRES -> "neverExpires";
            };
        } else if (option instanceof Option.Timeout timeout) {
            return timeout.onlyShortens() ? "timeoutAtMost" : "timeout";
        } else if (option instanceof Option.Id id) {
            return id.repeated() ? "retryOf" : "writeId";
        } else if (option instanceof Option.Lifetime) {
            return "expiresAfter";
        } else if (option instanceof Option.End) {
            return "expiresAt";
        } else if (option instanceof Option.After) {
            return "after";
        }
        return "session";
    }
}

package io.dynamo.api;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The options of one operation, collected from its {@link Option} arguments. The last option of each kind wins. A
 * nullable component is null if its option was not given, so that the default applies.
 *
 * <p><b>Internal:</b> only the modules of this library use it, and any release may change it.
 *
 * @param r the number of responses that a read needs
 * @param pr how many of them must come from primary replicas
 * @param primary whether the read needs a primary replica
 * @param askAll whether a read asks all N replicas at once
 * @param session the versions that a read must include; {@link Context#none()} without a session
 * @param after the key after which a scan begins; empty to begin at the start
 * @param w the number of acknowledgements that a write needs
 * @param pw how many of them must come from primary replicas
 * @param durable how many of them must be synced to disk
 * @param expiry when a written value expires
 * @param id the {@link WriteId} that the caller has given to a write
 * @param timeoutAtMost an upper limit for both the requested and the configured timeout
 * @param restored whether the write restores a backup, so that higher limits apply
 * @param trace whether to record the messages of the request
 * @param coalescedCalls the number of other calls that a write stands for, which {@code dynamo top} counts
 * @param ticket set if the request belongs to an update that takes turns with others
 * @param isBulk whether the operation is one of the many that a bulk call or a restore starts
 * @hidden
 */
public record RequestOptions(
        @Nullable Integer r,
        @Nullable Integer pr,
        PrimaryNeed primary,
        boolean askAll,
        Context session,
        String after,
        @Nullable Integer w,
        @Nullable Integer pw,
        @Nullable Integer durable,
        @Nullable Expiry expiry,
        @Nullable Id id,
        @Nullable Duration timeout,
        @Nullable Duration timeoutAtMost,
        boolean restored,
        boolean trace,
        int coalescedCalls,
        @Nullable Ticket ticket,
        boolean isBulk) {

    /** No options. */
    public static final RequestOptions NONE = new Builder(/* verb= */ null).build();

    /**
     * The value of {@code pr} or {@code pw} that stands for a majority of the primary replicas. The coordinator resolves
     * it for each preference list, so it follows N even during a request.
     */
    public static final int MAJORITY = 1 << 30;

    private static final RequestOptions IGNORING_VALUE = new Builder(Verb.REPLACE).build();

    /**
     * Says whether a read needs a response from a primary replica. Fallback nodes usually do not have the key, and
     * would report it as missing (ADR 0022). A higher {@code pr} always applies.
     */
    public enum PrimaryNeed {
        /** The call neither shows the stored value nor depends on it, so {@code pr} defaults to 0. */
        NONE,
        /** {@code pr} defaults to 1. */
        BY_DEFAULT,
        /** The call would have a wrong effect without one, so {@code pr} is at least 1. */
        ALWAYS
    }

    /** The operations, each with the options that apply to it besides the timeouts. */
    public enum Verb {
        /** Reads a key. */
        GET("get", "r pr askAll session trace"),
        /** Lists keys. */
        KEYS("keys", "r pr askAll"),
        /** Reads the entries with a prefix. */
        SCAN("scan", "r pr askAll after"),
        /** Watches the keys with a prefix. */
        WATCH_GROUP("watchGroup", "r pr askAll"),
        /** Reads many keys. */
        GET_ALL("getAll", "r pr askAll"),
        /** Replaces the values of many keys. */
        PUT_ALL("putAll", "r pr askAll w pw durable expiresAfter expiresAt neverExpires"),
        /** Updates many keys. */
        UPDATE_ALL("updateAll", "r pr askAll w pw durable expiresAfter expiresAt neverExpires"),
        /** Deletes the keys with a prefix. */
        DELETE_ALL("deleteAll", "r pr w pw durable"),
        /** Writes with a context. */
        PUT("put", "w pw durable writeId retryOf trace expiresAfter expiresAt neverExpires restored"),
        /** Deletes with a context. */
        DELETE("delete", "w pw durable writeId retryOf trace"),
        /** Reads a context, and writes with it. */
        REPLACE("put", "r pr askAll session w pw durable writeId retryOf trace expiresAfter expiresAt neverExpires"),
        /** Reads a context, and deletes with it. */
        REMOVE("delete", "r pr askAll session w pw durable writeId retryOf trace"),
        /** Reads, changes and writes. */
        UPDATE("update", "r pr askAll session w pw durable retryOf expiresAfter expiresAt neverExpires"),
        /** Claims a key. */
        CLAIM("claim", "r pr askAll w pw durable expiresAfter expiresAt neverExpires"),
        /** Reads the owner of a key. */
        OWNER("owner", "r pr askAll w pw durable"),
        /** Ends a claim. */
        RELEASE("release", "r pr askAll w pw durable");

        private final String method;

        @SuppressWarnings("ImmutableEnumChecker") // List.of
        private final List<String> options;

        Verb(String method, String options) {
            this.method = method;
            this.options = List.of((options + " timeout timeoutAtMost").split(" "));
        }

        /** Puts and deletes read only to learn which versions they replace. */
        private PrimaryNeed primary() {
            return switch (this) {
                case PUT_ALL, PUT, DELETE, REPLACE, REMOVE -> PrimaryNeed.NONE;
                case GET, KEYS, SCAN, WATCH_GROUP, GET_ALL, UPDATE_ALL, DELETE_ALL, UPDATE, CLAIM, OWNER, RELEASE ->
                    PrimaryNeed.BY_DEFAULT;
            };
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
            return verb.primary() == PrimaryNeed.NONE ? IGNORING_VALUE : NONE;
        }
        Builder builder = new Builder(verb);
        for (Option option : options) {
            option.setter.accept(builder);
        }
        return builder.build();
    }

    /**
     * Returns the timeout of the operation.
     *
     * @param configured the timeout that applies if no option sets one
     * @return nanoseconds
     */
    public long timeoutNanos(Duration configured) {
        long nanos = TimeUnit.NANOSECONDS.convert(timeout == null ? configured : timeout);
        // Cap it at half the range of a long, so that adding it to the current time cannot overflow.
        return Math.min(
                nanos, timeoutAtMost == null ? Long.MAX_VALUE / 2 : TimeUnit.NANOSECONDS.convert(timeoutAtMost));
    }

    /**
     * Checks that the timeout is short enough for a write to be retried safely until it ends.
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

    /** {@return the same options with neither timeout set} */
    public RequestOptions withoutTimeouts() {
        return new RequestOptions(
                r,
                pr,
                primary,
                askAll,
                session,
                after,
                w,
                pw,
                durable,
                expiry,
                id,
                null,
                null,
                restored,
                trace,
                coalescedCalls,
                ticket,
                isBulk);
    }

    /** {@return a copy for a write that also stands for this many other calls} */
    public RequestOptions withCoalescedCalls(int calls) {
        return calls == coalescedCalls
                ? this
                : new RequestOptions(
                        r,
                        pr,
                        primary,
                        askAll,
                        session,
                        after,
                        w,
                        pw,
                        durable,
                        expiry,
                        id,
                        timeout,
                        timeoutAtMost,
                        restored,
                        trace,
                        calls,
                        ticket,
                        isBulk);
    }

    /** {@return a copy for a request of an update that takes turns with others} */
    public RequestOptions withTicket(Ticket given) {
        return new RequestOptions(
                r,
                pr,
                primary,
                askAll,
                session,
                after,
                w,
                pw,
                durable,
                expiry,
                id,
                timeout,
                timeoutAtMost,
                restored,
                trace,
                coalescedCalls,
                given,
                isBulk);
    }

    /** {@return the same options with no expiry set} */
    public RequestOptions withoutExpiry() {
        return new RequestOptions(
                r,
                pr,
                primary,
                askAll,
                session,
                after,
                w,
                pw,
                durable,
                null,
                id,
                timeout,
                timeoutAtMost,
                restored,
                trace,
                coalescedCalls,
                ticket,
                isBulk);
    }

    /** {@return whether a request needs nothing that only the single-key path offers} */
    public boolean allowsBatch() {
        return !trace && !askAll && session.isNone() && !isMajority(pr) && !isMajority(pw);
    }

    private static boolean isMajority(@Nullable Integer primaries) {
        return primaries != null && primaries == MAJORITY;
    }

    /** {@return whether two requests have the same {@link #forBatch}} */
    public boolean sharesBatchWith(RequestOptions other) {
        return Objects.equals(r, other.r)
                && Objects.equals(pr, other.pr)
                && primary == other.primary
                && Objects.equals(w, other.w)
                && Objects.equals(pw, other.pw)
                && Objects.equals(durable, other.durable)
                && restored == other.restored
                && (ticket == null) == (other.ticket == null)
                && isBulk == other.isBulk;
    }

    /** {@return the options that apply to a whole batch. Each write carries its own expiry and id} */
    public RequestOptions forBatch() {
        return new RequestOptions(
                r,
                pr,
                primary,
                askAll,
                session,
                after,
                w,
                pw,
                durable,
                /* expiry= */ null,
                /* id= */ null,
                /* timeout= */ null,
                /* timeoutAtMost= */ null,
                restored,
                trace,
                /* coalescedCalls= */ 0,
                ticket == null ? null : Ticket.WITHOUT_WAIT,
                isBulk);
    }

    /** {@return the option that sets {@link #isBulk}} */
    public static Option inBulk() {
        return new Option(builder -> builder.bulk(true));
    }

    /** {@return one option that combines the given ones with {@link PrimaryNeed#ALWAYS}} */
    public static Option needingPrimary(Option... options) {
        return combined(PrimaryNeed.ALWAYS, options);
    }

    /** {@return one option that combines the given ones with {@link PrimaryNeed#NONE}} */
    public static Option ignoringValue(Option... options) {
        return combined(PrimaryNeed.NONE, options);
    }

    /** {@return the option that makes a put keep the expiry of the value that its context has seen} */
    public static Option keepingExpiry() {
        return new Option(Builder::keepExpiry);
    }

    private static Option combined(PrimaryNeed need, Option... options) {
        Consumer<Builder> setter = builder -> builder.primary(need);
        for (Option option : Objects.requireNonNull(options, "options")) {
            setter = setter.andThen(Objects.requireNonNull(option, "options").setter);
        }
        return new Option(setter);
    }

    /**
     * A write id that the caller has given, for a first attempt or for a retry.
     *
     * @param isRetry whether the write may have been tried before
     */
    public record Id(WriteId id, boolean isRetry) {}

    /**
     * Asks for a turn at the key's sequencer, the primary replica that orders its updates (ADR 0078).
     *
     * @param caller identifies the queue of updates that the write comes from
     * @param waitedNanos how long ago the update began; the oldest one gets the next turn
     * @param holdNanos how long the sequencer keeps the turn for the caller after it has refused the write
     */
    public record Ticket(long caller, long waitedNanos, long holdNanos) {

        /** The ticket of a read, which only asks the sequencer among others, and of a batch, which never waits. */
        public static final Ticket WITHOUT_WAIT = new Ticket(0, 0, 0);

        /** Checks that no duration is negative. */
        public Ticket {
            if (waitedNanos < 0 || holdNanos < 0) {
                throw new IllegalArgumentException("a ticket with waited_nanos = " + waitedNanos + " and hold_nanos = "
                        + holdNanos + "; allowed: 0 or more");
            }
        }
    }

    /**
     * Collects the options of one operation, on one thread. Each method throws {@link IllegalArgumentException} if its
     * argument is out of range, or if the option does not apply to the operation.
     */
    public static final class Builder {
        private static final Duration LIFETIME_MIN = Duration.ofMillis(1);
        private static final Duration LIFETIME_MAX = Duration.ofDays(3_650);
        private static final Instant END_MIN = Instant.ofEpochMilli(1);
        private static final Instant END_MAX = Instant.parse("9999-12-31T23:59:59Z");

        private final @Nullable Verb verb;
        private @Nullable Integer r;
        private @Nullable Integer pr;
        private PrimaryNeed primary;
        private boolean askAll;
        private Context session = Context.none();
        private String after = "";
        private @Nullable Integer w;
        private @Nullable Integer pw;
        private @Nullable Integer durable;
        private @Nullable Expiry expiry;
        private @Nullable Id id;
        private @Nullable Duration timeout;
        private @Nullable Duration timeoutAtMost;
        private boolean restored;
        private boolean trace;
        private @Nullable Ticket ticket;
        private boolean isBulk;

        /** Creates a builder for an operation. If the verb is null, all options apply. */
        public Builder(@Nullable Verb verb) {
            this.verb = verb;
            this.primary = verb == null ? PrimaryNeed.BY_DEFAULT : verb.primary();
        }

        /** Implements {@link Option#r}. */
        public Builder r(int replicas) {
            r = replicas;
            return checkApplies("r");
        }

        /** Implements {@link Option#w}. */
        public Builder w(int replicas) {
            w = replicas;
            return checkApplies("w");
        }

        /** Implements {@link Option#pr}. */
        public Builder pr(int replicas) {
            pr = replicas;
            return checkApplies("pr");
        }

        /** Implements {@link RequestOptions#needingPrimary} and {@link RequestOptions#ignoringValue}. */
        public Builder primary(PrimaryNeed need) {
            primary = need;
            return checkApplies("pr");
        }

        /** Implements {@link Option#pw}. */
        public Builder pw(int replicas) {
            pw = replicas;
            return checkApplies("pw");
        }

        /** Implements {@link Option#durable}. */
        public Builder durable(int replicas) {
            durable = replicas;
            return checkApplies("durable");
        }

        /** Implements {@link Option#askAll}. */
        public Builder askAll() {
            askAll = true;
            return checkApplies("askAll");
        }

        /** Implements {@link Option#restored}. */
        public Builder restored() {
            restored = true;
            return checkApplies("restored");
        }

        /** Implements {@link Option#trace}. */
        public Builder trace() {
            trace = true;
            return checkApplies("trace");
        }

        /** Sets the ticket of a client's request. */
        public Builder ticket(Ticket given) {
            ticket = given;
            return this;
        }

        /** Implements {@link RequestOptions#inBulk}. */
        public Builder bulk(boolean given) {
            isBulk = given;
            return this;
        }

        /** Implements {@link Option#session}. */
        public Builder session(Context seen) {
            session = Objects.requireNonNull(seen, "seen");
            return checkApplies("session");
        }

        /** Implements {@link Option#after}. */
        public Builder after(String key) {
            if (Objects.requireNonNull(key, "key").isEmpty()) {
                throw new IllegalArgumentException("after is empty; allowed: a key that begins with the prefix");
            }
            after = key;
            return checkApplies("after");
        }

        /** Implements {@link Option#expiresAfter}. */
        public Builder expiresAfter(Duration lifetime) {
            Objects.requireNonNull(lifetime, "lifetime");
            if (lifetime.compareTo(LIFETIME_MIN) < 0 || lifetime.compareTo(LIFETIME_MAX) > 0) {
                throw new IllegalArgumentException(
                        "expiresAfter = " + lifetime + "; allowed: 1 ms to " + LIFETIME_MAX.toDays() + " days");
            }
            expiry = new Expiry(lifetime.toMillis(), /* atMillis= */ 0);
            return checkApplies("expiresAfter");
        }

        /** Implements {@link Option#expiresAt}. */
        public Builder expiresAt(Instant end) {
            if (Objects.requireNonNull(end, "end").isBefore(END_MIN) || end.isAfter(END_MAX)) {
                throw new IllegalArgumentException("expiresAt = " + end + "; allowed: " + END_MIN + " to " + END_MAX);
            }
            expiry = new Expiry(/* afterMillis= */ 0, end.toEpochMilli());
            return checkApplies("expiresAt");
        }

        /** Implements {@link Option#neverExpires}. */
        public Builder neverExpires() {
            expiry = Expiry.NEVER;
            return checkApplies("neverExpires");
        }

        /** Keeps the expiry of the value that the context of the write has seen. */
        public Builder keepExpiry() {
            expiry = Expiry.KEEP;
            return checkApplies("expiresAt");
        }

        /** Implements {@link Option#writeId}. */
        public Builder writeId(WriteId id) {
            this.id = new Id(Objects.requireNonNull(id, "id"), /* isRetry= */ false);
            return checkApplies("writeId");
        }

        /** Implements {@link Option#retryOf}. */
        public Builder retryOf(WriteId id) {
            this.id = new Id(Objects.requireNonNull(id, "id"), /* isRetry= */ true);
            return checkApplies("retryOf");
        }

        /** Implements {@link Option#timeout}. */
        public Builder timeout(Duration limit) {
            timeout = positive(limit);
            return checkApplies("timeout");
        }

        /** Implements {@link Option#timeoutAtMost}. */
        public Builder timeoutAtMost(Duration limit) {
            timeoutAtMost = positive(limit);
            return checkApplies("timeoutAtMost");
        }

        /** {@return the options that were set} */
        public RequestOptions build() {
            return new RequestOptions(
                    r,
                    pr,
                    primary,
                    askAll,
                    session,
                    after,
                    w,
                    pw,
                    durable,
                    expiry,
                    id,
                    timeout,
                    timeoutAtMost,
                    restored,
                    trace,
                    /* coalescedCalls= */ 0,
                    ticket,
                    isBulk);
        }

        private Builder checkApplies(String option) {
            if (verb != null && !verb.options.contains(option)) {
                throw new IllegalArgumentException(
                        "option " + option + " does not apply to this call of " + verb + "; allowed: " + verb.options);
            }
            return this;
        }

        private static Duration positive(Duration limit) {
            if (Objects.requireNonNull(limit, "limit").isNegative() || limit.isZero()) {
                throw new IllegalArgumentException("timeout = " + limit + "; must be positive");
            }
            return limit;
        }
    }
}

package io.dynamo.api;

import java.time.Duration;
import java.time.Instant;
import java.util.Objects;

/**
 * Changes one setting for a single request. A later option overrides an earlier one.
 * An option that does not apply to an operation is refused with {@link IllegalArgumentException}.
 *
 * <p>In a cluster with fewer members than N, the configured R and W shrink to the number of members. A number set by a
 * request does not shrink: the request fails with {@link QuorumException}, and nothing is written.
 */
public sealed interface Option {

    /**
     * Sets R, the number of replicas that must answer a read (Dynamo §4.5).
     *
     * @param replicas the number, 1 to N
     */
    static Option r(int replicas) {
        return new Replicas(Kind.R, replicas);
    }

    /**
     * Sets W, the number of replicas that must acknowledge a write (Dynamo §4.5).
     *
     * @param replicas the number, 1 to N
     */
    static Option w(int replicas) {
        return new Replicas(Kind.W, replicas);
    }

    /**
     * Sets how many of the R answers must come from primaries: the owners of the key, not fallbacks.
     *
     * @param replicas the number, 0 to N
     */
    static Option pr(int replicas) {
        return new Replicas(Kind.PR, replicas);
    }

    /**
     * Sets how many of the W acknowledgements must come from primaries: the owners of the key, not fallbacks.
     *
     * @param replicas the number, 0 to N
     */
    static Option pw(int replicas) {
        return new Replicas(Kind.PW, replicas);
    }

    /**
     * Sets how many of the W acknowledgements must mean "synced to disk", whatever the store's durability. Refused
     * by a node that keeps its data in memory.
     *
     * @param replicas the number, 0 to N
     */
    static Option durable(int replicas) {
        return new Replicas(Kind.DURABLE, replicas);
    }

    /**
     * Limits the lifetime of the value that a put or an update writes. When it expires, reads treat the key as deleted;
     * values that it replaced do not come back. A later put has its own lifetime, or the store's; a later update keeps
     * the time of expiry.
     *
     * <p>The coordinator fixes the time of expiry by its wall clock. A reading node compares it with its own wall
     * clock, so a difference between the clocks shifts the expiry.
     *
     * @param lifetime the lifetime, 1 ms to 3650 days
     */
    static Option expiresAfter(Duration lifetime) {
        return new Lifetime(lifetime);
    }

    /**
     * Makes the value that a put or an update writes expire at a fixed time; see {@link #expiresAfter}.
     *
     * @param end the time, from 1970 to the year 9999; it is cut to whole milliseconds
     */
    static Option expiresAt(Instant end) {
        return new End(end);
    }

    /** Keeps the value that a put or an update writes forever, whatever the store or the former value says. */
    static Option neverExpires() {
        return Flag.NEVER_EXPIRES;
    }

    /**
     * Sets how long the whole operation may take. It does not wait for nodes that are down: if too few replicas can be
     * reached, it fails at once, with the reason for each of them. A write may take at most {@code write-id.retention}.
     *
     * @param limit a positive duration
     */
    static Option timeout(Duration limit) {
        return new Timeout(limit, false);
    }

    /**
     * Shortens the request's timeout to this limit, if the configured or requested one is longer.
     *
     * @param limit a positive duration
     */
    static Option timeoutAtMost(Duration limit) {
        return new Timeout(limit, true);
    }

    /**
     * Sends a read to all N replicas at once, as in the paper. By default a read asks R replicas, and more if one is
     * slow.
     */
    static Option askAll() {
        return Flag.ASK_ALL;
    }

    /**
     * Guarantees read-your-writes and monotonic reads for one key (Dynamo §6.4). The read waits for replicas that know
     * every version the context covers, whichever node coordinates it and whichever fallbacks answer. If there are too
     * few, it fails rather than return older data. For {@code get} and {@code update}.
     *
     * @param seen the context of the session's last read or write of this key; {@link Context#none()} has no effect. If
     *     its newest write is older than {@code session.lifetime}, the read does not wait; see
     *     {@link ReadResult#sessionExpired()}
     */
    static Option session(Context seen) {
        return new Session(seen);
    }

    /**
     * Retries a write that may have been applied before, through this node or another one. If it was applied, it is not
     * applied again. An update can be retried only through the node or client that made it; see {@link Store#update}.
     *
     * @param id the id of the first attempt
     */
    static Option retryOf(WriteId id) {
        return new Id(id, true);
    }

    /**
     * Names the first attempt of a write, so that it can be retried with {@link #retryOf}. Costs nothing, because no
     * earlier attempt is looked up. Not for {@code update}, which names its own write.
     *
     * @param id a new id, whose random bits no other write uses
     */
    static Option writeId(WriteId id) {
        return new Id(id, false);
    }

    /**
     * Continues a {@linkplain Store#scan scan} after a key, in the order of that scan.
     *
     * @param key a key that begins with the scan's prefix, usually that of the last entry read; it need not exist
     */
    static Option after(String key) {
        return new After(key);
    }

    /**
     * Marks a put with a context as one sibling of a key from a backup. Merging replicas can take a key beyond
     * {@code limits.record} and {@code limits.siblings-max}, so the wider {@link io.dynamo.api.admin.RestoreLimits} apply instead.
     */
    static Option restored() {
        return Flag.RESTORED;
    }

    /** Records each step of the request; see {@link ReadResult#trace()} and {@link WriteResult#trace()}. */
    static Option trace() {
        return Flag.TRACE;
    }

    /** The options that count replicas. */
    enum Kind {
        /** Answers of a read. */
        R,
        /** Acknowledgements of a write. */
        W,
        /** Answers of a read by primaries. */
        PR,
        /** Acknowledgements of a write by primaries. */
        PW,
        /** Synced acknowledgements of a write. */
        DURABLE
    }

    /** The options that are either present or absent. */
    enum Flag implements Option {
        /** Ask all N replicas at once. */
        ASK_ALL,
        /** Apply the limits of a restore. */
        RESTORED,
        /** Record a trace. */
        TRACE,
        /** Keep the value forever. */
        NEVER_EXPIRES
    }

    /** Sets a number of replicas. */
    record Replicas(Kind kind, int count) implements Option {}

    /**
     * Limits the duration of a request.
     *
     * @param limit a positive duration
     * @param onlyShortens whether a shorter configured timeout stays in force
     */
    record Timeout(Duration limit, boolean onlyShortens) implements Option {
        /** Checks the range. */
        public Timeout {
            Objects.requireNonNull(limit, "limit");
            if (limit.isNegative() || limit.isZero()) {
                throw new IllegalArgumentException("timeout = " + limit + "; must be positive");
            }
        }
    }

    /**
     * Limits the lifetime of a value.
     *
     * @param lifetime the lifetime, 1 ms to 3650 days
     */
    record Lifetime(Duration lifetime) implements Option {

        private static final Duration SHORTEST = Duration.ofMillis(1);
        private static final Duration LONGEST = Duration.ofDays(3_650);

        /** Checks the range. */
        public Lifetime {
            Objects.requireNonNull(lifetime, "lifetime");
            if (lifetime.compareTo(SHORTEST) < 0 || lifetime.compareTo(LONGEST) > 0) {
                throw new IllegalArgumentException(
                        "expiresAfter = " + lifetime + "; allowed: 1 ms to " + LONGEST.toDays() + " days");
            }
        }
    }

    /**
     * Sets the time at which a value expires.
     *
     * @param end the time, from 1970 to the year 9999
     */
    record End(Instant end) implements Option {
        private static final Instant FIRST = Instant.ofEpochMilli(1);
        private static final Instant LAST = Instant.parse("9999-12-31T23:59:59Z");

        /** Checks the range. */
        public End {
            Objects.requireNonNull(end, "end");
            if (end.isBefore(FIRST) || end.isAfter(LAST)) {
                throw new IllegalArgumentException("expiresAt = " + end + "; allowed: " + FIRST + " to " + LAST);
            }
        }
    }

    /**
     * Refuses results that are older than what a session has seen.
     *
     * @param seen the context of the session's last read or write of the key
     */
    record Session(Context seen) implements Option {
        /** Refuses null. */
        public Session {
            Objects.requireNonNull(seen, "seen");
        }
    }

    /**
     * Identifies a write.
     *
     * @param repeated whether the write may have been tried before
     */
    record Id(WriteId id, boolean repeated) implements Option {
        /** Refuses null. */
        public Id {
            Objects.requireNonNull(id, "id");
        }
    }

    /**
     * Continues a scan.
     *
     * @param key the key after which the scan begins
     */
    record After(String key) implements Option {
        /** Refuses null and the empty key. */
        public After {
            if (Objects.requireNonNull(key, "key").isEmpty()) {
                throw new IllegalArgumentException("after is empty; allowed: a key that begins with the prefix");
            }
        }
    }
}

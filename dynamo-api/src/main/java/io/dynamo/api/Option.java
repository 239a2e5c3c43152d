package io.dynamo.api;

import java.time.Duration;
import java.time.Instant;
import java.util.function.Consumer;

/**
 * Changes one setting for a single request. A later option overrides an earlier one.
 * An option that does not apply to an operation is refused with {@link IllegalArgumentException}.
 *
 * <p>In a cluster with fewer members than N, the configured R and W shrink to the number of members. A number set by a
 * request does not shrink: the request fails with {@link QuorumException}, and nothing is written.
 */
public final class Option {

    final Consumer<RequestOptions.Builder> setter;

    Option(Consumer<RequestOptions.Builder> setter) {
        // A wrong argument fails where the option is created, not where it is used.
        setter.accept(new RequestOptions.Builder(null));
        this.setter = setter;
    }

    /**
     * Sets R, the number of replicas that must answer a read (Dynamo §4.5).
     *
     * @param replicas the number, 1 to N
     */
    public static Option r(int replicas) {
        return new Option(to -> to.r(replicas));
    }

    /**
     * Sets W, the number of replicas that must acknowledge a write (Dynamo §4.5).
     *
     * @param replicas the number, 1 to N
     */
    public static Option w(int replicas) {
        return new Option(to -> to.w(replicas));
    }

    /**
     * Sets how many of the R answers must come from primaries: the owners of the key, not fallbacks. An operation that
     * needs an owner, such as {@link Store#delete(String, Option...)}, requires at least one.
     *
     * @param replicas the number, 0 to N
     */
    public static Option pr(int replicas) {
        return new Option(to -> to.pr(replicas));
    }

    /**
     * Sets how many of the W acknowledgements must come from primaries: the owners of the key, not fallbacks.
     *
     * @param replicas the number, 0 to N
     */
    public static Option pw(int replicas) {
        return new Option(to -> to.pw(replicas));
    }

    /**
     * Sets how many of the W acknowledgements must mean "synced to disk", whatever the store's durability. Refused
     * by a node that keeps its data in memory.
     *
     * @param replicas the number, 0 to N
     */
    public static Option durable(int replicas) {
        return new Option(to -> to.durable(replicas));
    }

    /**
     * Limits the lifetime of the value that a put or an update writes. When it expires, reads treat the key as deleted;
     * values that it replaced do not come back. A later put has its own lifetime, or the store's; a later update keeps
     * the time of expiry. Siblings expire together, with the last of them.
     *
     * <p>The coordinator fixes the time of expiry by its wall clock. A reading node compares it with its own wall
     * clock, so a difference between the clocks shifts the expiry. A node whose clock is off by more than
     * {@code clock.skew-max} uses the median of the members' clocks instead.
     *
     * @param lifetime the lifetime, 1 ms to 3650 days
     */
    public static Option expiresAfter(Duration lifetime) {
        return new Option(to -> to.expiresAfter(lifetime));
    }

    /**
     * Makes the value that a put or an update writes expire at a fixed time; see {@link #expiresAfter}.
     *
     * @param end the time, from 1970 to the year 9999; it is truncated to whole milliseconds
     */
    public static Option expiresAt(Instant end) {
        return new Option(to -> to.expiresAt(end));
    }

    /**
     * Keeps the value that a put or an update writes forever, regardless of the store's setting or the previous value's
     * expiry.
     */
    public static Option neverExpires() {
        return new Option(RequestOptions.Builder::neverExpires);
    }

    /**
     * Sets how long the whole operation may take. It does not wait for nodes that are down: if too few replicas can be
     * reached, it fails at once, with the reason for each of them. A write may take at most {@code write-id.retention}.
     *
     * @param limit a positive duration
     */
    public static Option timeout(Duration limit) {
        return new Option(to -> to.timeout(limit));
    }

    /**
     * Shortens the request's timeout to this limit, if the configured or requested one is longer.
     *
     * @param limit a positive duration
     */
    public static Option timeoutAtMost(Duration limit) {
        return new Option(to -> to.timeoutAtMost(limit));
    }

    /**
     * Sends a read to all N replicas at once, as in the paper. By default a read asks R replicas, and more if one is
     * slow.
     */
    public static Option askAll() {
        return new Option(RequestOptions.Builder::askAll);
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
    public static Option session(Context seen) {
        return new Option(to -> to.session(seen));
    }

    /**
     * Retries a write that may have been applied before, through this node or another one. If it was applied, it is not
     * applied again. An update can be retried only through the node or client that made it; see {@link Store#update}.
     *
     * @param id the id of the first attempt
     */
    public static Option retryOf(WriteId id) {
        return new Option(to -> to.retryOf(id));
    }

    /**
     * Assigns an id to the first attempt of a write, so that it can be retried with {@link #retryOf}. Costs nothing,
     * because no earlier attempt is looked up. Not for {@code update}, which assigns its own id.
     *
     * @param id a new id, whose random bits no other write uses
     */
    public static Option writeId(WriteId id) {
        return new Option(to -> to.writeId(id));
    }

    /**
     * Continues a {@linkplain Store#scan scan} after a key, in the order of that scan.
     *
     * @param key a key that begins with the scan's prefix, usually that of the last entry read; it need not exist
     */
    public static Option after(String key) {
        return new Option(to -> to.after(key));
    }

    /**
     * Marks a put with a context as one sibling of a key from a backup. Merging replicas can take a key beyond
     * {@code limits.record} and {@code limits.siblings-max}, so the wider {@link io.dynamo.api.admin.RestoreLimits} apply instead.
     */
    public static Option restored() {
        return new Option(RequestOptions.Builder::restored);
    }

    /** Records each step of the request; see {@link ReadResult#trace()} and {@link WriteResult#trace()}. */
    public static Option trace() {
        return new Option(RequestOptions.Builder::trace);
    }
}

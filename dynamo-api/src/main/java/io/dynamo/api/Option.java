package io.dynamo.api;

import java.time.Duration;
import java.time.Instant;
import java.util.function.Consumer;

/**
 * Overrides a setting for a single request. If an option is given twice, the last one wins. An option that does not
 * apply to the operation causes an {@link IllegalArgumentException}.
 *
 * <p>If the cluster has fewer than N members, the configured R and W are capped at the number of members. Values set
 * through an option are not capped. A request that asks for more replicas than exist fails with
 * {@link QuorumException}, and nothing is written.
 */
public final class Option {

    final Consumer<RequestOptions.Builder> setter;

    Option(Consumer<RequestOptions.Builder> setter) {
        // Apply the option once, so that an invalid argument fails where the option is created, not where it is used.
        setter.accept(new RequestOptions.Builder(/* verb= */ null));
        this.setter = setter;
    }

    /**
     * Sets R, the number of replicas that must respond to a read (Dynamo §4.5).
     *
     * @param replicas the number, 1 to N
     */
    public static Option r(int replicas) {
        return new Option(builder -> builder.r(replicas));
    }

    /**
     * Sets W, the number of replicas that must acknowledge a write (Dynamo §4.5).
     *
     * @param replicas the number, 1 to N
     */
    public static Option w(int replicas) {
        return new Option(builder -> builder.w(replicas));
    }

    /**
     * Sets how many of the R responses must come from {@linkplain io.dynamo.api primary replicas} rather than from
     * fallback nodes, which stand in for unreachable ones.
     *
     * <p>Unless the store configures it, the number is 1 for a call that shows the stored value or depends on it, and 0
     * for a put. With 0, a stored key can appear to be missing. Some operations, such as
     * {@link Store#delete(String, Option...)}, require at least one regardless of this option.
     *
     * @param replicas the number, 0 to N
     */
    public static Option pr(int replicas) {
        return new Option(builder -> builder.pr(replicas));
    }

    /**
     * Sets how many of the W acknowledgements must come from primary replicas rather than fallback nodes.
     *
     * @param replicas the number, 0 to N
     */
    public static Option pw(int replicas) {
        return new Option(builder -> builder.pw(replicas));
    }

    /**
     * Sets how many of the W replicas must sync the write to disk before they acknowledge it, regardless of the store's
     * durability setting. A node with in-memory storage rejects this option.
     *
     * @param replicas the number, 0 to N
     */
    public static Option durable(int replicas) {
        return new Option(builder -> builder.durable(replicas));
    }

    /**
     * Sets the time to live (TTL) of the value that a put or update writes. Once the value has expired, reads treat the
     * key as deleted, and older values do not reappear. A later put uses its own TTL or the store's default, whereas a
     * later update keeps the existing expiry time. If concurrent writes set different times, the latest applies.
     *
     * <p>The coordinator computes the expiry time from its wall clock, and a reading node compares it with its own.
     * Clock skew therefore shifts the expiry. A node whose clock is off by more than {@code clock.skew-max} uses the
     * median of the members' clocks instead.
     *
     * @param lifetime the lifetime, 1 ms to 3650 days
     */
    public static Option expiresAfter(Duration lifetime) {
        return new Option(builder -> builder.expiresAfter(lifetime));
    }

    /**
     * Makes the value that a put or an update writes expire at a fixed time; see {@link #expiresAfter}.
     *
     * @param end the time, from 1970 to the year 9999, truncated to whole milliseconds
     */
    public static Option expiresAt(Instant end) {
        return new Option(builder -> builder.expiresAt(end));
    }

    /**
     * Keeps the value that a put or an update writes forever, regardless of the store's setting or the previous value's
     * expiry.
     */
    public static Option neverExpires() {
        return new Option(RequestOptions.Builder::neverExpires);
    }

    /**
     * Sets the timeout of the whole operation. An operation does not wait for nodes that are down. If too few replicas
     * are reachable, it fails immediately and reports the reason for each replica. The timeout of a write must not
     * exceed {@code write-id.retention}. A longer timeout does not delay failover to another node.
     *
     * @param limit a positive duration
     */
    public static Option timeout(Duration limit) {
        return new Option(builder -> builder.timeout(limit));
    }

    /**
     * Caps the timeout of the request. A configured or requested timeout that is already shorter remains in effect.
     *
     * @param limit a positive duration
     */
    public static Option timeoutAtMost(Duration limit) {
        return new Option(builder -> builder.timeoutAtMost(limit));
    }

    /**
     * Sends a read to all N replicas immediately, as in the Dynamo paper. By default, a read is sent to R replicas, and
     * to more only if one of them is slow (a hedged request).
     */
    public static Option askAll() {
        return new Option(RequestOptions.Builder::askAll);
    }

    /**
     * Guarantees read-your-writes and monotonic reads for one key (Dynamo §6.4). The read waits for replicas that have
     * seen every version in the given context. If too few respond, it fails instead of returning stale data. The
     * guarantee holds for any coordinator, and also when fallback nodes respond. This option applies to {@code get} and
     * {@code update}.
     *
     * @param seen the context of the session's last read or write of this key; {@link Context#none()} has no effect. If
     *     its newest write is older than {@code session.lifetime}, the read does not wait; see
     *     {@link ReadResult#sessionExpired()}
     */
    public static Option session(Context seen) {
        return new Option(builder -> builder.session(seen));
    }

    /**
     * Retries a write whose outcome is unknown. The retry is idempotent: if an earlier attempt was applied, the write
     * is not applied again. A put or delete can be retried through any node. An update can be retried only through the
     * node or client that started it; see {@link Store#update}.
     *
     * @param id the id of the first attempt
     */
    public static Option retryOf(WriteId id) {
        return new Option(builder -> builder.retryOf(id));
    }

    /**
     * Assigns an id to the first attempt of a write, so that it can be retried with {@link #retryOf}. Unlike a retry,
     * such a write does not look for an earlier attempt, so it costs nothing extra. This option does not apply to
     * {@code update}, which assigns its own id.
     *
     * @param id a new id, whose random bits no other write uses
     */
    public static Option writeId(WriteId id) {
        return new Option(builder -> builder.writeId(id));
    }

    /**
     * Resumes a {@linkplain Store#scan scan} after the given key, for pagination.
     *
     * @param key a key that begins with the scan's prefix, usually that of the last entry read; it need not exist
     */
    public static Option after(String key) {
        return new Option(builder -> builder.after(key));
    }

    /**
     * Marks a put with a context as restoring one sibling from a backup. The higher
     * {@link io.dynamo.spi.internal.RestoreLimits} then apply instead of {@code limits.siblings-bytes} and
     * {@code limits.siblings-max}. This is necessary because a key can grow beyond the normal limits when replicas are
     * merged.
     *
     * <p><b>Internal:</b> only the modules of this library use it, and any release may change it.
     *
     * @hidden
     */
    public static Option restored() {
        return new Option(RequestOptions.Builder::restored);
    }

    /**
     * Enables tracing, which records each step of the request; see {@link ReadResult#trace()} and
     * {@link WriteResult#trace()}.
     */
    public static Option trace() {
        return new Option(RequestOptions.Builder::trace);
    }
}

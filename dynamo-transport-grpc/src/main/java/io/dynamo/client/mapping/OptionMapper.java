package io.dynamo.client.mapping;

import com.google.protobuf.ByteString;
import io.dynamo.api.Expiry;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.RequestOptions.PrimaryNeed;
import io.dynamo.api.RequestOptions.Ticket;
import io.dynamo.api.RequestOptions.Verb;
import io.dynamo.client.proto.ReadOptions;
import io.dynamo.client.proto.WriteOptions;
import io.dynamo.internal.operation.DocumentContext;
import io.grpc.Context;
import io.grpc.Deadline;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Converts request options to protobuf on the client, and back to {@link RequestOptions} on the node. */
public final class OptionMapper {

    /**
     * The node's share of the client's deadline. The node gives up first, so that its error, which knows the outcome,
     * still reaches the client.
     */
    private static final double NODE_SHARE = 0.9;

    /** Limits how much one write can add to the counts of {@code dynamo top}. */
    private static final int COALESCED_CALLS_MAX = 1 << 16;

    private OptionMapper() {}

    public static ReadOptions readOptions(RequestOptions options) {
        ReadOptions.Builder read = ReadOptions.newBuilder()
                .setNeedsPrimary(options.primary() == PrimaryNeed.ALWAYS)
                .setIgnoresValue(options.primary() == PrimaryNeed.NONE)
                .setForUpdate(options.ticket() != null)
                .setAskAll(options.askAll())
                .setTrace(options.trace())
                .setSession(ByteString.copyFrom(
                        DocumentContext.versionsOf(options.session()).toBytes()));
        ifSet(options.r(), read::setR);
        ifSet(options.pr(), read::setPr);
        ifSet(options.timeout(), limit -> read.setTimeoutMillis(millis(limit)));
        return read.build();
    }

    public static WriteOptions writeOptions(RequestOptions options, @Nullable Expiry expiry, long sinceMillis) {
        WriteOptions.Builder write = WriteOptions.newBuilder()
                .setTrace(options.trace())
                .setRestored(options.restored())
                .setSinceMillis(sinceMillis)
                .setCoalescedCalls(options.coalescedCalls());
        ifSet(
                options.ticket(),
                ticket -> write.getTicketBuilder()
                        .setCaller(ticket.caller())
                        .setWaitedNanos(ticket.waitedNanos())
                        .setHoldNanos(ticket.holdNanos()));
        ifSet(options.w(), write::setW);
        ifSet(options.pw(), write::setPw);
        ifSet(options.durable(), write::setDurable);
        ifSet(options.timeout(), limit -> write.setTimeoutMillis(millis(limit)));
        if (Expiry.KEEP.equals(expiry)) {
            write.setKeepExpiry(true);
        } else if (expiry != null && expiry.afterMillis() > 0) {
            write.setExpiresAfterMillis(expiry.afterMillis());
        } else if (expiry != null) {
            write.setExpiresAtMillis(expiry.atMillis());
        }
        return write.build();
    }

    private static <T> void ifSet(@Nullable T value, Consumer<T> setter) {
        if (value != null) {
            setter.accept(value);
        }
    }

    private static int millis(Duration limit) {
        return (int) Math.max(1, Math.min(Integer.MAX_VALUE, TimeUnit.MILLISECONDS.convert(limit)));
    }

    public static RequestOptions.Builder options(Verb verb, ReadOptions read) {
        RequestOptions.Builder options = new RequestOptions.Builder(verb);
        if (read.hasR()) {
            options.r(read.getR());
        }
        if (read.hasPr()) {
            options.pr(read.getPr());
        }
        if (read.getNeedsPrimary()) {
            options.primary(PrimaryNeed.ALWAYS);
        } else if (read.getIgnoresValue()) {
            options.primary(PrimaryNeed.NONE);
        }
        if (read.getForUpdate()) {
            options.ticket(Ticket.WITHOUT_WAIT);
        }
        if (read.getAskAll()) {
            options.askAll();
        }
        if (!read.getSession().isEmpty()) {
            options.session(io.dynamo.api.Context.ofBytes(read.getSession().toByteArray()));
        }
        return applyCommon(options, read.hasTimeoutMillis() ? read.getTimeoutMillis() : null, read.getTrace());
    }

    public static RequestOptions options(Verb verb, WriteOptions write, RequestOptions.Id identity) {
        RequestOptions.Builder options = new RequestOptions.Builder(verb);
        return applyWriteOptions(
                        identity.isRetry() ? options.retryOf(identity.id()) : options.writeId(identity.id()), write)
                .build()
                .withCoalescedCalls(coalescedCalls(write));
    }

    public static int coalescedCalls(WriteOptions write) {
        return Math.clamp(write.getCoalescedCalls(), 0, COALESCED_CALLS_MAX);
    }

    public static RequestOptions.Builder applyWriteOptions(RequestOptions.Builder options, WriteOptions write) {
        if (write.hasW()) {
            options.w(write.getW());
        }
        if (write.hasPw()) {
            options.pw(write.getPw());
        }
        if (write.hasDurable()) {
            options.durable(write.getDurable());
        }
        if (write.hasTicket()) {
            var ticket = write.getTicket();
            options.ticket(new Ticket(ticket.getCaller(), ticket.getWaitedNanos(), ticket.getHoldNanos()));
        }
        if (write.getRestored()) {
            options.restored();
        }
        if (write.hasExpiresAfterMillis()) {
            long maxMillis = Long.MAX_VALUE / 1_000_000; // the most that fits in a long as nanoseconds
            options.expiresAfter(Duration.ofMillis(
                    Long.compareUnsigned(write.getExpiresAfterMillis(), maxMillis) > 0
                            ? maxMillis
                            : write.getExpiresAfterMillis()));
        }
        if (write.getKeepExpiry()) {
            options.keepExpiry();
        }
        if (write.hasExpiresAtMillis()) {
            long at = write.getExpiresAtMillis();
            if (at == 0) { // in the protocol, 0 means that the value never expires
                options.neverExpires();
            } else {
                options.expiresAt(Instant.ofEpochMilli(at));
            }
        }
        return applyCommon(options, write.hasTimeoutMillis() ? write.getTimeoutMillis() : null, write.getTrace());
    }

    /** Sets the trace flag and the timeout, and caps the timeout by the deadline of the current gRPC call. */
    private static RequestOptions.Builder applyCommon(
            RequestOptions.Builder options, @Nullable Integer timeoutMillis, boolean trace) {
        if (trace) {
            options.trace();
        }
        if (timeoutMillis != null) {
            options.timeout(Duration.ofMillis(Integer.toUnsignedLong(timeoutMillis)));
        }
        Deadline deadline = Context.current().getDeadline();
        if (deadline != null) {
            long nanos = (long) (deadline.timeRemaining(TimeUnit.NANOSECONDS) * NODE_SHARE);
            options.timeoutAtMost(Duration.ofNanos(Math.max(1, nanos)));
        }
        return options;
    }
}

package io.dynamo.client.mapping;

import com.google.protobuf.ByteString;
import io.dynamo.api.Option;
import io.dynamo.client.proto.ReadOptions;
import io.dynamo.client.proto.WriteOptions;
import io.dynamo.spi.Expiry;
import io.dynamo.spi.RequestOptions;
import io.grpc.Context;
import io.grpc.Deadline;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Converts request options between the API and protobuf. */
public final class OptionMapper {

    /**
     * The node's share of the client's deadline. The node gives up first, so that its error, which knows the outcome,
     * still reaches the client.
     */
    private static final double NODE_SHARE = 0.9;

    private OptionMapper() {}

    public static ReadOptions read(RequestOptions options) {
        ReadOptions.Builder read = ReadOptions.newBuilder()
                .setAskAll(options.askAll())
                .setTrace(options.trace())
                .setSession(ByteString.copyFrom(options.session().toBytes()));
        ifSet(options.r(), read::setR);
        ifSet(options.pr(), read::setPr);
        ifSet(options.timeout(), limit -> read.setTimeoutMillis(millis(limit)));
        return read.build();
    }

    public static WriteOptions write(RequestOptions options, @Nullable Expiry expiry) {
        WriteOptions.Builder write =
                WriteOptions.newBuilder().setTrace(options.trace()).setRestored(options.restored());
        ifSet(options.w(), write::setW);
        ifSet(options.pw(), write::setPw);
        ifSet(options.durable(), write::setDurable);
        ifSet(options.timeout(), limit -> write.setTimeoutMillis(millis(limit)));
        if (expiry != null && expiry.afterMillis() > 0) {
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

    public static Option[] options(ReadOptions read) {
        List<Option> options = new ArrayList<>();
        if (read.hasR()) {
            options.add(Option.r(read.getR()));
        }
        if (read.hasPr()) {
            options.add(Option.pr(read.getPr()));
        }
        if (read.getAskAll()) {
            options.add(Option.askAll());
        }
        if (!read.getSession().isEmpty()) {
            options.add(Option.session(
                    io.dynamo.api.Context.ofBytes(read.getSession().toByteArray())));
        }
        return common(options, read.hasTimeoutMillis() ? read.getTimeoutMillis() : null, read.getTrace());
    }

    /** Returns the options of a write, after others that the request has outside them. */
    public static Option[] options(WriteOptions write, Option... others) {
        List<Option> options = new ArrayList<>(List.of(others));
        if (write.hasW()) {
            options.add(Option.w(write.getW()));
        }
        if (write.hasPw()) {
            options.add(Option.pw(write.getPw()));
        }
        if (write.hasDurable()) {
            options.add(Option.durable(write.getDurable()));
        }
        if (write.getRestored()) {
            options.add(Option.restored());
        }
        if (write.hasExpiresAfterMillis()) {
            long most = Long.MAX_VALUE / 1_000_000;
            options.add(Option.expiresAfter(Duration.ofMillis(
                    Long.compareUnsigned(write.getExpiresAfterMillis(), most) > 0
                            ? most
                            : write.getExpiresAfterMillis())));
        }
        if (write.hasExpiresAtMillis()) {
            long at = write.getExpiresAtMillis();
            options.add(at == 0 ? Option.neverExpires() : Option.expiresAt(Instant.ofEpochMilli(at)));
        }

        return common(options, write.hasTimeoutMillis() ? write.getTimeoutMillis() : null, write.getTrace());
    }

    private static Option[] common(List<Option> options, @Nullable Integer millis, boolean trace) {
        if (trace) {
            options.add(Option.trace());
        }
        if (millis != null) {
            options.add(Option.timeout(Duration.ofMillis(Integer.toUnsignedLong(millis))));
        }
        Deadline deadline = Context.current().getDeadline();
        if (deadline != null) {
            long nanos = (long) (deadline.timeRemaining(TimeUnit.NANOSECONDS) * NODE_SHARE);
            options.add(Option.timeoutAtMost(Duration.ofNanos(Math.max(1, nanos))));
        }
        return options.toArray(Option[]::new);
    }
}

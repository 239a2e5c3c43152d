package io.dynamo.client.mapping;

import com.google.protobuf.ByteString;
import io.dynamo.api.Option;
import io.dynamo.client.proto.ReadOptions;
import io.dynamo.client.proto.WriteOptions;
import io.grpc.Context;
import io.grpc.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Converts request options between the API and protobuf. */
public final class OptionMapper {

    /**
     * The node's share of the client's deadline. The node gives up first, so that its error, which knows the outcome,
     * still reaches the client.
     */
    private static final double NODE_SHARE = 0.9;

    private OptionMapper() {}

    public static ReadOptions read(Option... options) {
        ReadOptions.Builder read = ReadOptions.newBuilder();
        for (Option option : options) {
            if (option instanceof Option.Replicas replicas) {
                switch (replicas.kind()) {
                    case R -> read.setR(replicas.count());
                    case PR -> read.setPr(replicas.count());
                    default -> {}
                }
            } else if (option instanceof Option.Timeout timeout && !timeout.onlyShortens()) {
                read.setTimeoutMillis(millis(timeout.limit()));
            } else if (option instanceof Option.Profile profile) {
                read.setProfile(profile.name());
            } else if (option == Option.Flag.ASK_ALL) {
                read.setAskAll(true);
            } else if (option == Option.Flag.TRACE) {
                read.setTrace(true);
            } else if (option instanceof Option.Session session) {
                read.setSession(ByteString.copyFrom(session.seen().toBytes()));
            }
        }
        return read.build();
    }

    public static WriteOptions write(Option... options) {
        WriteOptions.Builder write = WriteOptions.newBuilder();
        for (Option option : options) {
            if (option instanceof Option.Replicas replicas) {
                switch (replicas.kind()) {
                    case W -> write.setW(replicas.count());
                    case PW -> write.setPw(replicas.count());
                    case DURABLE -> write.setDurable(replicas.count());
                    default -> {}
                }
            } else if (option instanceof Option.Timeout timeout && !timeout.onlyShortens()) {
                write.setTimeoutMillis(millis(timeout.limit()));
            } else if (option instanceof Option.Profile profile) {
                write.setProfile(profile.name());
            } else if (option instanceof Option.Lifetime limited) {
                write.setExpiresAfterMillis(limited.lifetime().toMillis());
            } else if (option == Option.Flag.TRACE) {
                write.setTrace(true);
            }
        }
        return write.build();
    }

    private static int millis(Duration limit) {
        return (int) Math.max(1, Math.min(Integer.MAX_VALUE, limit.toMillis()));
    }

    /** Refuses a missing array, and a missing option in it. */
    public static void refuseNull(Option... options) {
        Objects.requireNonNull(options, "options");
        for (Option option : options) {
            Objects.requireNonNull(option, "options");
        }
    }

    /** Returns the time limit of a client's operation. */
    public static Duration timeout(Duration defaultValue, Option... options) {
        Duration timeout = defaultValue;
        for (Option option : options) {
            timeout = option instanceof Option.Timeout given && !given.onlyShortens() ? given.limit() : timeout;
        }
        for (Option option : options) {
            boolean isShorter =
                    option instanceof Option.Timeout given && given.limit().compareTo(timeout) < 0;
            timeout = isShorter ? ((Option.Timeout) option).limit() : timeout;
        }
        return timeout;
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
        return common(
                options, read.hasTimeoutMillis() ? read.getTimeoutMillis() : null, read.getProfile(), read.getTrace());
    }

    public static Option[] options(WriteOptions write, Option.Id name) {
        List<Option> options = new ArrayList<>();
        if (write.hasW()) {
            options.add(Option.w(write.getW()));
        }
        if (write.hasPw()) {
            options.add(Option.pw(write.getPw()));
        }
        if (write.hasDurable()) {
            options.add(Option.durable(write.getDurable()));
        }
        if (write.hasExpiresAfterMillis()) {
            long most = Long.MAX_VALUE / 1_000_000;
            options.add(Option.expiresAfter(Duration.ofMillis(
                    Long.compareUnsigned(write.getExpiresAfterMillis(), most) > 0
                            ? most
                            : write.getExpiresAfterMillis())));
        }
        options.add(name);
        return common(
                options,
                write.hasTimeoutMillis() ? write.getTimeoutMillis() : null,
                write.getProfile(),
                write.getTrace());
    }

    private static Option[] common(List<Option> options, @Nullable Integer millis, String profile, boolean trace) {
        if (!profile.isEmpty()) {
            options.add(Option.profile(profile));
        }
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

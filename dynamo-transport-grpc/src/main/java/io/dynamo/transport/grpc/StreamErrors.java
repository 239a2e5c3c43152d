package io.dynamo.transport.grpc;

import io.grpc.Status;
import java.security.GeneralSecurityException;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Describes why a stream broke, in one line for the log. */
final class StreamErrors {

    private static final int DEPTH_MAX = 10;
    private static final int CHARS_MAX = 500;

    private StreamErrors() {}

    static String text(Status status) {
        StringBuilder text = new StringBuilder(status.getCode().name());
        if (status.getDescription() != null) {
            // The other lines describe gRPC's internals.
            text.append(": ").append(status.getDescription().lines().findFirst().orElse(""));
        }
        Throwable cause = status.getCause();
        for (int depth = 0; cause != null && depth < DEPTH_MAX; depth++, cause = cause.getCause()) {
            if (cause.getMessage() != null && text.indexOf(cause.getMessage()) < 0) {
                text.append(": ").append(cause.getMessage());
            }
        }
        // Part of the text comes from the peer.
        return FrameStreamService.sanitize(text.toString(), CHARS_MAX);
    }

    /** Returns whether the peer is merely unreachable. Any other failure needs an operator's attention. */
    static boolean isOutage(Status status) {
        Status.Code code = status.getCode();
        return (code == Status.Code.UNAVAILABLE || code == Status.Code.CANCELLED) && !isTls(status.getCause());
    }

    private static boolean isTls(@Nullable Throwable cause) {
        for (int depth = 0; cause != null && depth < DEPTH_MAX; depth++, cause = cause.getCause()) {
            if (cause instanceof SSLException || cause instanceof GeneralSecurityException) {
                return true;
            }
        }
        return false;
    }
}

package io.dynamo.transport.tls;

import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslClosedEngineException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Describes why a connection or a TLS handshake failed. The texts may quote the peer, so they are untrusted. */
public final class ConnectionErrors {

    private static final int DEPTH_MAX = 10;

    /** Causes of a failed handshake, each with a pattern for the exception and a text in which "it" is the peer. */
    private enum Cause {
        PLAINTEXT("NotSslRecordException", "it does not use TLS"),
        NO_CERTIFICATE("did_not_return_a_certificate|empty client certificate", "it sent no client certificate"),
        EXPIRED("CertificateExpiredException", "its certificate has expired"),
        NOT_YET_VALID("CertificateNotYetValidException", "its certificate is not valid yet"),
        UNKNOWN_CA(
                "CertPathBuilderException|does not chain|signature check failed",
                "its certificate is from a CA that is not in tls.trust"),
        WRONG_HOST("no subject alternative|no name matching", "its certificate is not valid for this host name"),
        OWN_EXPIRED("certificate_expired", "it refused our certificate, which has expired"),
        // Netty answers a certificate from an unknown CA with the alert "internal error".
        OWN_REFUSED(
                "alert.{1,2}internal_error|unknown_ca|certificate_unknown|bad_certificate",
                "it refused our certificate (unknown CA, revoked or not valid now; see its log)");

        private final Pattern symptom;
        private final String text;

        Cause(String symptom, String text) {
            this.symptom = Pattern.compile(symptom, Pattern.CASE_INSENSITIVE);
            this.text = text;
        }

        boolean explains(@Nullable Throwable failure) {
            return causeChain(failure).stream()
                    .anyMatch(e -> symptom.matcher(e.toString()).find());
        }
    }

    private ConnectionErrors() {}

    /** Describes a failed call. */
    public static String text(Status status) {
        Throwable failure = status.getCause();
        if (failure == null) {
            return status.getCode() + (status.getDescription() == null ? "" : ": " + status.getDescription());
        }
        // Use only the first line, because the others describe gRPC's internals.
        String description = Stream.ofNullable(status.getDescription())
                .flatMap(String::lines)
                .findFirst()
                .orElse("failed");
        return status.getCode() + ": " + (isTls(failure) ? "TLS failed" : description) + ": " + text(failure);
    }

    /** Names the cause of a failure if it is a known one, followed by the message of the innermost exception. */
    public static String text(Throwable failure) {
        List<Throwable> chain = causeChain(failure);
        Throwable root = chain.get(chain.size() - 1);
        String detail = Objects.requireNonNullElse(root.getMessage(), root.toString());
        return Stream.of(Cause.values())
                .filter(cause -> cause.explains(failure))
                .findFirst()
                // For plaintext the exception's message is omitted, because it may be a dump of the received bytes.
                .map(cause -> cause == Cause.PLAINTEXT ? cause.text : cause.text + ": " + detail)
                .orElse(detail);
    }

    static boolean isUnknownAuthority(@Nullable Throwable failure) {
        return Cause.UNKNOWN_CA.explains(failure);
    }

    /** Returns why a caller has presented no certificate; empty if its handshake did not fail for that reason. */
    public static Optional<String> missingCertificate(@Nullable Throwable failure) {
        return Stream.of(Cause.PLAINTEXT, Cause.NO_CERTIFICATE)
                .filter(cause -> cause.explains(failure))
                .map(cause -> cause.text)
                .findFirst();
    }

    /**
     * Returns advice to append if a node has closed a new connection without giving a reason; otherwise an empty text.
     *
     * @param usesTls whether this side uses TLS
     * @param settings the prefix of this side's TLS settings
     */
    public static String advice(Status status, boolean usesTls, String settings) {
        if (!hasHungUp(status)) {
            return "";
        }
        return usesTls
                ? "; if it is running, it does not use TLS or it refused our certificate (see its log)"
                : "; if it uses TLS, it requires a client certificate: set " + settings + ".cert, .key and .trust";
    }

    private static boolean hasHungUp(Status status) {
        Throwable cause = status.getCause();
        boolean neverConnected = cause instanceof ConnectException
                || cause instanceof NoRouteToHostException
                || cause instanceof UnknownHostException;
        return (cause instanceof IOException && !neverConnected && !isTls(cause))
                || cause instanceof SslClosedEngineException
                || String.valueOf(status.getDescription()).matches("(Network|Connection) closed .*");
    }

    /** Returns whether the peer is merely unreachable. Any other failure needs an operator's attention. */
    public static boolean isOutage(Status status) {
        Status.Code code = status.getCode();
        return (code == Status.Code.UNAVAILABLE || code == Status.Code.CANCELLED) && !isTls(status.getCause());
    }

    private static boolean isTls(@Nullable Throwable failure) {
        return causeChain(failure).stream()
                .anyMatch(e -> e instanceof SSLException || e instanceof GeneralSecurityException);
    }

    private static List<Throwable> causeChain(@Nullable Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(DEPTH_MAX)
                .toList();
    }
}

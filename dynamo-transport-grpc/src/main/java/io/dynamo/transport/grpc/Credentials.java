package io.dynamo.transport.grpc;

import io.dynamo.api.ConfigException;
import io.dynamo.transport.tls.ConnectionErrors;
import io.dynamo.transport.tls.OwnCertificate;
import io.dynamo.transport.tls.TrustFile;
import io.grpc.Attributes;
import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.InsecureServerCredentials;
import io.grpc.ServerCredentials;
import io.grpc.ServerTransportFilter;
import io.grpc.TlsChannelCredentials;
import io.grpc.TlsServerCredentials;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * Provides the TLS credentials of connections: none for plaintext, or certificates for mutual TLS. The files are read
 * again at intervals. New connections use their latest content, and open ones are closed if the peer is no longer
 * trusted.
 */
final class Credentials {

    private static final int REASON_CHARS_MAX = 300;
    private static final String SECTION = "transport.grpc.tls";

    private final @Nullable OwnCertificate own; // null without TLS
    private final @Nullable TrustFile trust; // null without TLS
    private final LogOnce log;
    private final LogOnce callers; // logs refused callers, with a rate limit of its own

    /**
     * Reads the files.
     *
     * @throws ConfigException if one of them cannot be read
     */
    Credentials(GrpcSettings settings, String node, LogOnce log, LogOnce callers) {
        GrpcSettings.Tls files = settings.tls();
        this.log = log;
        this.callers = callers;

        if (!files.enabled()) {
            own = null;
            trust = null;
            return;
        }
        try {
            own = new OwnCertificate(
                    SECTION, files.cert(), files.key(), PeerCertificate.requirements(node, settings.host()));
            trust = new TrustFile(
                    SECTION + ".trust", files.trust(), (subject, why) -> logRefusal(callers, subject, why));
        } catch (GeneralSecurityException e) {
            throw new ConfigException(List.of(String.valueOf(e.getMessage())));
        }
    }

    ServerCredentials server() {
        if (own == null || trust == null) {
            return InsecureServerCredentials.create();
        }
        return TlsServerCredentials.newBuilder()
                .keyManager(own.manager())
                .trustManager(trust)
                .clientAuth(TlsServerCredentials.ClientAuth.REQUIRE)
                .build();
    }

    /** Checks each accepted connection again, as TLS skips the check of the certificate when it resumes a session. */
    ServerTransportFilter filter() {
        return new ServerTransportFilter() {
            @Override
            public Attributes transportReady(Attributes connection) {
                SSLSession session = connection.get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
                if (trust != null && !trust.trusts(Objects.requireNonNull(session), /* isCaller= */ true)) {
                    // gRPC closes the connection.
                    throw new SecurityException("the certificate of a resumed session is no longer trusted");
                }
                return connection;
            }
        };
    }

    /** Registers a connection to be closed once its peer's certificate is no longer trusted, and returns it. */
    Channel watch(Channel connection) {
        if (trust == null) {
            return connection;
        }
        var unused = connection.closeFuture().addListener(closed -> logMissingCertificate(connection));
        return trust.watch(connection);
    }

    /** Logs a caller that was refused for sending no certificate, a case that {@link TrustFile} never sees. */
    private void logMissingCertificate(Channel connection) {
        SslHandler tls = connection.pipeline().get(SslHandler.class);
        if (tls != null && !tls.engine().getUseClientMode()) {
            ConnectionErrors.missingCertificate(tls.handshakeFuture().cause())
                    .ifPresent(why -> callers.log(
                            Level.WARN, why, "refused the caller at " + connection.remoteAddress() + ": " + why));
        }
    }

    ChannelCredentials client() {
        if (own == null || trust == null) {
            return InsecureChannelCredentials.create();
        }
        return TlsChannelCredentials.newBuilder()
                .keyManager(own.manager())
                .trustManager(trust)
                .build();
    }

    /** Reads the files again. If one is unusable, logs that and keeps its previous content. */
    void reload() {
        if (own != null && trust != null) {
            own.reload(trust, (setting, warning) -> log.log(Level.WARN, setting, warning));
        }
    }

    Optional<Instant> expiry() {
        return Optional.ofNullable(own).map(OwnCertificate::expiry);
    }

    /** Logs all refused certificates under one rate limit, because untrusted callers can vary the names in them. */
    private static void logRefusal(LogOnce callers, String subject, String why) {
        callers.log(
                Level.WARN,
                "certificates",
                "refused the certificate of " + FrameStreamService.sanitize(subject) + ": "
                        + FrameStreamService.sanitize(why, REASON_CHARS_MAX));
    }
}

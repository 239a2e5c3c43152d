package io.dynamo.transport.grpc;

import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.InsecureServerCredentials;
import io.grpc.ServerCredentials;
import io.grpc.ServerTransportFilter;
import io.grpc.TlsChannelCredentials;
import io.grpc.TlsServerCredentials;
import io.grpc.util.AdvancedTlsX509KeyManager;
import io.grpc.util.AdvancedTlsX509TrustManager;
import java.io.File;
import java.io.IOException;
import java.security.GeneralSecurityException;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * Provides the TLS credentials of connections: none for plaintext, or certificates for mutual TLS. The files are read
 * again at intervals, and new connections use their latest content.
 */
final class Credentials {

    private final GrpcSettings.Tls files;
    private final @Nullable AdvancedTlsX509KeyManager key;
    private final @Nullable AdvancedTlsX509TrustManager trust;
    private final LogOnce log;
    private final LogOnce callers;

    /**
     * Reads the files.
     *
     * @throws IllegalStateException if one of them cannot be read
     */
    Credentials(GrpcSettings.Tls files, LogOnce log, LogOnce callers) {
        this.files = files;
        this.log = log;
        this.callers = callers;
        if (!files.enabled()) {
            key = null;
            trust = null;
            return;
        }
        try {
            key = new AdvancedTlsX509KeyManager();
            trust = AdvancedTlsX509TrustManager.newBuilder().build();
            read(key, trust);
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException("cannot read the certificates of " + files + ": " + e.getMessage(), e);
        }
    }

    ServerCredentials server() {
        if (key == null || trust == null) {
            return InsecureServerCredentials.create();
        }
        return TlsServerCredentials.newBuilder()
                .keyManager(key)
                .trustManager(new LoggingTrustManager(trust, callers))
                .clientAuth(TlsServerCredentials.ClientAuth.REQUIRE)
                .build();
    }

    /** Returns the check of each accepted connection; without TLS it lets all pass. */
    ServerTransportFilter filter() {
        return trust == null ? new ServerTransportFilter() {} : new ResumedSessions(trust, callers);
    }

    ChannelCredentials client() {
        if (key == null || trust == null) {
            return InsecureChannelCredentials.create();
        }
        return TlsChannelCredentials.newBuilder()
                .keyManager(key)
                .trustManager(trust)
                .build();
    }

    /** Reads the files again. If that fails, logs it and keeps the previous certificates. */
    void reload() {
        if (key == null || trust == null) {
            return;
        }
        try {
            read(key, trust);
            log.recovered("tls");
        } catch (IOException | GeneralSecurityException | RuntimeException e) {
            log.once(
                    Level.WARN,
                    "tls",
                    "cannot reload the certificates of " + files + ", the previous ones stay in use: "
                            + e.getMessage());
        }
    }

    private void read(AdvancedTlsX509KeyManager keyManager, AdvancedTlsX509TrustManager trustManager)
            throws IOException, GeneralSecurityException {
        keyManager.updateIdentityCredentials(new File(files.cert()), new File(files.key()));
        trustManager.updateTrustCredentials(new File(files.trust()));
    }
}

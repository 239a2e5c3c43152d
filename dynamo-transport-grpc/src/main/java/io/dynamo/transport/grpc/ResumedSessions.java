package io.dynamo.transport.grpc;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.ServerTransportFilter;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Objects;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.slf4j.event.Level;

/**
 * Checks the caller's certificate again before a connection is used. TLS skips that check for a resumed session,
 * although the certificate may have expired or lost this node's trust since the session began.
 */
final class ResumedSessions extends ServerTransportFilter {

    private final X509TrustManager trust;
    private final LogOnce log;

    ResumedSessions(X509TrustManager trust, LogOnce log) {
        this.trust = trust;
        this.log = log;
    }

    @Override
    public Attributes transportReady(Attributes connection) {
        SSLSession session = Objects.requireNonNull(connection.get(Grpc.TRANSPORT_ATTR_SSL_SESSION));
        try {
            Certificate[] chain = session.getPeerCertificates();
            currentTrust().checkClientTrusted(Arrays.copyOf(chain, chain.length, X509Certificate[].class), "UNKNOWN");
            return connection;
        } catch (IOException | GeneralSecurityException e) {
            String why = FrameStreamService.shown(String.valueOf(e.getMessage()));
            log.once(Level.WARN, "certificates", "refused the certificate of a resumed session: " + why);
            // gRPC closes the connection.
            throw new SecurityException(e);
        }
    }

    /** Returns a copy of the trust manager, because gRPC's own works only during a handshake. */
    private X509TrustManager currentTrust() throws IOException, GeneralSecurityException {
        KeyStore issuers = KeyStore.getInstance(KeyStore.getDefaultType());
        issuers.load(null, null);
        for (X509Certificate issuer : trust.getAcceptedIssuers()) {
            issuers.setCertificateEntry("issuer-" + issuers.size(), issuer);
        }
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(issuers);
        return (X509TrustManager) factory.getTrustManagers()[0];
    }
}

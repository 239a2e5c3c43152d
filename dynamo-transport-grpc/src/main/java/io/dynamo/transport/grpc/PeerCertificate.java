package io.dynamo.transport.grpc;

import io.dynamo.transport.tls.CertificateNames;
import io.dynamo.transport.tls.OwnCertificate;
import io.dynamo.transport.tls.OwnCertificate.Requirement;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a certificate names the node id that its owner claims. So no node can impersonate another, and no client
 * can pose as a node.
 */
final class PeerCertificate {

    private static final int NAMES_CHARS_MAX = 200;

    private PeerCertificate() {}

    /** Returns why the certificate does not belong to the node, or null if it does. */
    static @Nullable String refusal(@Nullable SSLSession session, String node) {
        if (session == null) {
            return "it connected without TLS";
        }
        try {
            List<String> names = names(session);
            return names.contains(node)
                    ? null
                    : "its certificate names " + FrameStreamService.sanitize(names.toString(), NAMES_CHARS_MAX)
                            + " and not the node; add a DNS name equal to the node id";
        } catch (SSLPeerUnverifiedException | CertificateParsingException e) {
            return "its certificate cannot be read: " + e.getMessage();
        }
    }

    /** Returns the DNS names and common names in the certificate of the other side. */
    static List<String> names(SSLSession session) throws SSLPeerUnverifiedException, CertificateParsingException {
        return CertificateNames.of((X509Certificate) session.getPeerCertificates()[0]);
    }

    /** Returns what peers require of a node's certificate, but not of a client's. */
    static Map<String, Requirement> requirements(String node, String host) {
        return Map.of(
                "server authentication (serverAuth)",
                OwnCertificate.usage("1.3.6.1.5.5.7.3.1"),
                "node.id = " + node,
                certificate -> CertificateNames.of(certificate).contains(node),
                "transport.grpc.host = " + host,
                certificate -> CertificateNames.hasHost(certificate, host));
    }
}

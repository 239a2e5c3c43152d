package io.dynamo.transport.grpc;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a certificate names the node id that its owner claims. So no node can impersonate another, and no client
 * can pose as a node.
 */
final class PeerCertificate {

    private static final int DNS_NAME = 2; // X.509's type code of a subject alternative name that is a DNS name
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
        } catch (SSLPeerUnverifiedException | CertificateParsingException | InvalidNameException e) {
            return "its certificate cannot be read: " + e.getMessage();
        }
    }

    /** Returns the DNS names and common names in the certificate of the other side. */
    static List<String> names(SSLSession session)
            throws SSLPeerUnverifiedException, CertificateParsingException, InvalidNameException {
        X509Certificate certificate = (X509Certificate) session.getPeerCertificates()[0];
        List<String> names = new ArrayList<>();
        Collection<List<?>> alternatives = certificate.getSubjectAlternativeNames();
        if (alternatives != null) {
            for (List<?> alternative : alternatives) {
                if (alternative.get(0).equals(DNS_NAME)) {
                    names.add(String.valueOf(alternative.get(1)));
                }
            }
        }
        for (Rdn part : new LdapName(certificate.getSubjectX500Principal().getName()).getRdns()) {
            if (part.getType().equalsIgnoreCase("CN")) {
                names.add(String.valueOf(part.getValue()));
            }
        }
        return names.stream().distinct().toList();
    }
}

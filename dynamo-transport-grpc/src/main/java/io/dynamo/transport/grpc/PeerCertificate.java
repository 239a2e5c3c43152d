package io.dynamo.transport.grpc;

import io.dynamo.client.tls.OwnCertificate;
import io.dynamo.client.tls.OwnCertificate.Requirement;
import io.grpc.netty.shaded.io.netty.util.NetUtil;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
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
    private static final int IP_ADDRESS = 7;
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
        return names((X509Certificate) session.getPeerCertificates()[0]);
    }

    private static List<String> names(X509Certificate certificate) throws CertificateParsingException {
        List<String> names = alternatives(certificate, DNS_NAME);
        try {
            for (Rdn part : new LdapName(certificate.getSubjectX500Principal().getName()).getRdns()) {
                if (part.getType().equalsIgnoreCase("CN")) {
                    names.add(String.valueOf(part.getValue()));
                }
            }
        } catch (InvalidNameException e) {
            throw new CertificateParsingException(e.getMessage(), e);
        }
        return names.stream().distinct().toList();
    }

    /** Returns what peers require of a node's certificate, but not of a client's. */
    static Map<String, Requirement> requirements(String node, String host) {
        return Map.of(
                "server authentication (serverAuth)",
                OwnCertificate.usage("1.3.6.1.5.5.7.3.1"),
                "node.id = " + node,
                certificate -> names(certificate).contains(node),
                "transport.grpc.host = " + host,
                certificate -> hasHost(certificate, host));
    }

    /** Matches a host as the JDK does in a handshake. It has no public method for that. */
    private static boolean hasHost(X509Certificate certificate, String host) throws CertificateParsingException {
        byte[] ip = NetUtil.createByteArrayFromIpAddressString(host);
        if (ip != null) {
            return alternatives(certificate, IP_ADDRESS).stream()
                    .anyMatch(name -> Arrays.equals(ip, NetUtil.createByteArrayFromIpAddressString(name)));
        }
        List<String> dnsNames = alternatives(certificate, DNS_NAME);
        return (dnsNames.isEmpty() ? names(certificate) : dnsNames)
                .stream()
                        .anyMatch(name ->
                                host.matches("(?i)" + Pattern.quote(name).replace("*", "\\E[^.]*\\Q") + "\\.?"));
    }

    private static List<String> alternatives(X509Certificate certificate, int type) throws CertificateParsingException {
        List<String> names = new ArrayList<>();
        Collection<List<?>> alternatives = certificate.getSubjectAlternativeNames();
        if (alternatives != null) {
            for (List<?> alternative : alternatives) {
                if (alternative.get(0).equals(type)) {
                    names.add(String.valueOf(alternative.get(1)));
                }
            }
        }
        return names;
    }
}

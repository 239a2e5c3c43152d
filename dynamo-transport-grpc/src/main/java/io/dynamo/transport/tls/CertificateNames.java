package io.dynamo.transport.tls;

import io.grpc.netty.shaded.io.netty.util.NetUtil;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;

/** Reads the names for which a certificate was issued. */
public final class CertificateNames {

    private static final int DNS_NAME = 2; // X.509's type code of a subject alternative name that is a DNS name
    private static final int IP_ADDRESS = 7;

    private CertificateNames() {}

    /** Returns the DNS names and common names. */
    public static List<String> of(X509Certificate certificate) throws CertificateParsingException {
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

    /** Matches a host as the JDK does in a handshake. It has no public method for that. */
    public static boolean hasHost(X509Certificate certificate, String host) throws CertificateParsingException {
        byte[] ip = NetUtil.createByteArrayFromIpAddressString(host);
        if (ip != null) {
            return alternatives(certificate, IP_ADDRESS).stream()
                    .anyMatch(name -> Arrays.equals(ip, NetUtil.createByteArrayFromIpAddressString(name)));
        }
        List<String> dnsNames = alternatives(certificate, DNS_NAME);
        return (dnsNames.isEmpty() ? of(certificate) : dnsNames)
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

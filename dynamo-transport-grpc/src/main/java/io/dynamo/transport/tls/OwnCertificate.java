package io.dynamo.transport.tls;

import io.dynamo.transport.tls.PemFiles.CertifiedKey;
import io.grpc.util.AdvancedTlsX509KeyManager;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import org.jspecify.annotations.Nullable;

/**
 * Holds the certificate that a node or a client presents. A bad renewal often reaches all nodes at once, so one that
 * peers would refuse is not adopted.
 *
 * <p>A renewal must pass only the checks that the certificate in use passes, because peers may have other trust files.
 * For example, a client's trust file need not contain the authority of the client's own certificate.
 */
public final class OwnCertificate {

    /** Tests for a property that a renewal must not lose. */
    public interface Requirement {
        boolean isMetBy(X509Certificate certificate) throws GeneralSecurityException;
    }

    /** The checks can be wrong, but an expired certificate is sure to fail. So they end two reloads before that. */
    private static final int LAST_SECONDS = 120;

    private final AdvancedTlsX509KeyManager manager = new AdvancedTlsX509KeyManager();
    private final Map<String, Requirement> requirements;
    private final String section;
    private final String cert;
    private final String key;
    private volatile CertifiedKey inUse;

    /**
     * Reads the files of a section such as {@code client.tls}.
     *
     * @param requirements what peers require besides client authentication, by the name to use in a warning
     */
    public OwnCertificate(String section, String cert, String key, Map<String, Requirement> requirements)
            throws GeneralSecurityException {
        this.section = section;
        this.cert = cert;
        this.key = key;
        this.requirements = new TreeMap<>(requirements);
        this.requirements.put("client authentication (clientAuth)", usage("1.3.6.1.5.5.7.3.2"));
        inUse = PemFiles.readKey(section, cert, key);
        manager.updateIdentityCredentials(inUse.chain(), inUse.key());
    }

    /** Requires an extended key usage, given by its OID. A certificate that names none allows all of them. */
    public static Requirement usage(String oid) {
        return certificate -> {
            List<String> usages = certificate.getExtendedKeyUsage();
            return usages == null || usages.contains(oid) || usages.contains(/* any usage */ "2.5.29.37.0");
        };
    }

    public KeyManager manager() {
        return manager;
    }

    /** Returns the earliest expiry time in the chain in use. */
    public Instant expiry() {
        return Collections.min(
                Stream.of(inUse.chain()).map(c -> c.getNotAfter().toInstant()).toList());
    }

    /**
     * Reads the trust file and then the certificate, and adopts each if it is usable.
     *
     * @param warn receives the setting and the text of each warning
     */
    public void reload(TrustFile trust, BiConsumer<String, String> warn) {
        try {
            trust.reload(section.startsWith("client.") ? List.of() : chains());
        } catch (GeneralSecurityException | IOException | RuntimeException e) {
            warn.accept("trust", "cannot reload the trust file, the previous one stays in use: " + e.getMessage());
        }
        try {
            CertifiedKey renewed = PemFiles.readKey(section, cert, key);
            if (!Arrays.equals(renewed.chain(), inUse.chain())) {
                check(renewed.chain(), trust::refusal);
                manager.updateIdentityCredentials(renewed.chain(), renewed.key());
                inUse = renewed;
            }
        } catch (GeneralSecurityException | RuntimeException e) {
            warn.accept(
                    "cert", "keeping the previous certificate, which expires at " + expiry() + ": " + e.getMessage());
        }
    }

    /** Returns the chain in use, followed by the one in the file if that is new and needs only to be trusted. */
    private List<X509Certificate[]> chains() {
        List<X509Certificate[]> current = List.<X509Certificate[]>of(inUse.chain());
        try {
            X509Certificate[] renewed = PemFiles.readKey(section, cert, key).chain();
            check(renewed, chain -> null);
            return Arrays.equals(renewed, inUse.chain()) ? current : List.of(inUse.chain(), renewed);
        } catch (GeneralSecurityException reportedByReload) {
            return current;
        }
    }

    private void check(X509Certificate[] renewed, Function<X509Certificate[], @Nullable CertificateException> refusalOf)
            throws CertificateException {
        try {
            renewed[0].checkValidity();
            if (inUse.chain()[0]
                    .getNotAfter()
                    .toInstant()
                    .isBefore(Instant.now().plusSeconds(LAST_SECONDS))) {
                return;
            }
            for (Map.Entry<String, Requirement> required : requirements.entrySet()) {
                if (required.getValue().isMetBy(inUse.chain()[0])
                        && !required.getValue().isMetBy(renewed[0])) {
                    throw new CertificateException("it is not valid for " + required.getKey());
                }
            }
            CertificateException refusal = refusalOf.apply(renewed);
            if (refusal != null && !ConnectionErrors.isUnknownAuthority(refusalOf.apply(inUse.chain()))) {
                throw refusal;
            }
        } catch (GeneralSecurityException e) {
            throw new CertificateException(
                    "nodes would refuse " + section + ".cert = " + cert + ": " + ConnectionErrors.text(e), e);
        }
    }
}

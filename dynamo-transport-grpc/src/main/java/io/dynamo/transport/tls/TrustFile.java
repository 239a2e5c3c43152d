package io.dynamo.transport.tls;

import io.dynamo.internal.Addresses;
import io.dynamo.spi.Address;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.group.ChannelGroup;
import io.grpc.netty.shaded.io.netty.channel.group.DefaultChannelGroup;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import io.grpc.netty.shaded.io.netty.util.concurrent.ImmediateEventExecutor;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CRL;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Trusts the certificates that the authorities in a PEM file have signed, unless a revocation list in that file names
 * them. The file may change at run time. TLS checks a certificate only in a full handshake, so {@link #reload} also
 * checks the open connections again.
 *
 * <p>A revocation list is trusted because it is in the file: its signature and its dates are not checked.
 */
public final class TrustFile extends X509ExtendedTrustManager {

    private static final Pattern REVOCATION_LIST =
            Pattern.compile("-----BEGIN X509 CRL-----[^-]*-----END X509 CRL-----");

    /** The authentication type for checks after the handshake. The JDK passes this value for TLS 1.3. */
    private static final String ANY_EXCHANGE = "UNKNOWN";

    private record Content(X509ExtendedTrustManager authorities, List<CRL> revocations) {
        /** Returns whether a chain is from one of the authorities, even if it has expired or was revoked. */
        boolean knows(X509Certificate[] chain) {
            try {
                authorities.checkServerTrusted(chain, ANY_EXCHANGE);
                return true;
            } catch (CertificateException e) {
                return !ConnectionErrors.isUnknownAuthority(e);
            }
        }
    }

    private interface Check {
        void by(X509ExtendedTrustManager authorities) throws CertificateException;
    }

    private final String setting;
    private final String file;
    private final BiConsumer<String, String> onRefusal;
    private final ChannelGroup connections = new DefaultChannelGroup(ImmediateEventExecutor.INSTANCE);
    private volatile Content content;
    /** The chain that a node presented in the latest handshake, whether it was trusted or not. */
    private volatile List<X509Certificate[]> lastNode = List.of();

    /**
     * Reads the file.
     *
     * @param onRefusal receives the subject of each refused client certificate, and the reason; both contain text from
     *     the peer, and must be escaped for a log
     */
    public TrustFile(String setting, String file, BiConsumer<String, String> onRefusal)
            throws GeneralSecurityException {
        this.setting = setting;
        this.file = file;
        this.onRefusal = onRefusal;
        this.content = read();
    }

    /** Registers a connection to be checked at each {@link #reload} while it is open, and returns it. */
    public Channel watch(Channel connection) {
        connections.add(connection);
        return connection;
    }

    /**
     * Reads the file again; if that fails, or the file would disconnect this side from the cluster, its previous content
     * stays in use. Then closes each connection whose certificate has expired or is no longer trusted.
     *
     * @param own a node's chain in use, followed by its renewal if one is pending; empty for a client
     */
    void reload(List<X509Certificate[]> own) throws GeneralSecurityException, SSLPeerUnverifiedException {
        try {
            Content next = read();
            requireAuthority(next, own, "this node's certificate");
            // A node that gets a new authority and its certificate together is ahead of its peers.
            if (own.stream().skip(1).noneMatch(next::knows)) {
                // A client may have no connection for a long time.
                List<X509Certificate[]> nodes = new ArrayList<>(own.isEmpty() ? lastNode : List.of());
                for (Channel connection : connections) {
                    addCalledNode(connection, nodes);
                }
                // A node that is a seed also connects to itself.
                nodes.removeIf(chain -> !own.isEmpty() && chain[0].equals(own.get(0)[0]));
                requireAuthority(next, nodes, "the nodes that it connects to");
            }
            content = next;
        } finally {
            connections.forEach(this::closeIfUntrusted);
        }
    }

    private void requireAuthority(Content next, List<X509Certificate[]> chains, String owner)
            throws CertificateException {
        if (chains.stream().noneMatch(next::knows) && chains.stream().anyMatch(content::knows)) {
            throw new CertificateException(setting + " = " + file + " lacks the CA of " + owner
                    + ": add that CA, or restart to use the file as it is");
        }
    }

    private static void addCalledNode(Channel connection, List<X509Certificate[]> nodes)
            throws SSLPeerUnverifiedException {
        SslHandler tls = connection.pipeline().get(SslHandler.class);
        if (tls != null && tls.handshakeFuture().isSuccess() && tls.engine().getUseClientMode()) {
            nodes.add(peerChain(tls.engine().getSession()));
        }
    }

    private static X509Certificate[] peerChain(SSLSession session) throws SSLPeerUnverifiedException {
        Certificate[] presented = session.getPeerCertificates();
        return Arrays.copyOf(presented, presented.length, X509Certificate[].class);
    }

    private void closeIfUntrusted(Channel connection) {
        ChannelHandlerContext context = connection.pipeline().context(SslHandler.class);
        if (context != null
                && context.handler() instanceof SslHandler tls
                && tls.handshakeFuture().isSuccess()
                && !trusts(tls.engine().getSession(), !tls.engine().getUseClientMode())) {
            // Bypass gRPC's handler, which would let open calls run to completion.
            var unused = context.close();
        }
    }

    /** Returns whether the peer of a session is trusted now; {@code isCaller} says whether it is the TLS client. */
    public boolean trusts(SSLSession session, boolean isCaller) {
        try {
            X509Certificate[] chain = peerChain(session);
            if (isCaller) {
                checkClientTrusted(chain, ANY_EXCHANGE);
            } else {
                checkServerTrusted(chain, ANY_EXCHANGE);
            }
            return true;
        } catch (SSLPeerUnverifiedException | CertificateException e) {
            return false;
        }
    }

    /** Returns why a node with this file would refuse a caller's chain, or null if it would not. */
    @Nullable
    CertificateException refusal(X509Certificate[] chain) {
        try {
            check(chain, authorities -> authorities.checkClientTrusted(chain, ANY_EXCHANGE));
            return null;
        } catch (CertificateException e) {
            return e;
        }
    }

    private Content read() throws GeneralSecurityException {
        return PemFiles.read(setting, file, "CA certificates and optional CRLs in PEM format", TrustFile::parse);
    }

    private static Content parse(String pem) throws IOException, GeneralSecurityException {
        CertificateFactory parser = CertificateFactory.getInstance("X.509");
        KeyStore authorities = KeyStore.getInstance(KeyStore.getDefaultType());
        authorities.load(null, null);
        // The JDK reads certificates or revocation lists, but not both from one stream.
        Matcher lists = REVOCATION_LIST.matcher(pem);
        List<CRL> revocations = List.copyOf(parser.generateCRLs(
                PemFiles.bytes(lists.results().map(MatchResult::group).collect(Collectors.joining("\n")))));
        String rest = lists.replaceAll("");
        Collection<? extends Certificate> certificates = parser.generateCertificates(PemFiles.bytes(rest));
        // The JDK stops silently at a damaged block, which may be a revocation list that was cut short.
        if (certificates.size() < rest.split("-----BEGIN", -1).length - 1) {
            throw new CertificateException("a block is incomplete, or is neither a certificate nor a CRL");
        }
        for (Certificate authority : certificates) {
            authorities.setCertificateEntry("authority-" + authorities.size(), authority);
        }
        if (authorities.size() == 0) {
            throw new CertificateException("the file contains no certificate in PEM format");
        }
        TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
        factory.init(authorities);
        return new Content((X509ExtendedTrustManager) factory.getTrustManagers()[0], revocations);
    }

    private void check(X509Certificate[] chain, Check check) throws CertificateException {
        Content current = content;
        check.by(current.authorities());
        for (X509Certificate certificate : chain) {
            if (current.revocations().stream().anyMatch(list -> list.isRevoked(certificate))) {
                throw new CertificateException(
                        "the certificate of " + certificate.getSubjectX500Principal() + " was revoked");
            }
        }
    }

    /** Checks a client's chain and reports a refusal, because TLS alone would close the connection silently. */
    private void checkCaller(X509Certificate[] chain, Check check) throws CertificateException {
        try {
            check(chain, check);
        } catch (CertificateException e) {
            onRefusal.accept(chain[0].getSubjectX500Principal().getName(), ConnectionErrors.text(e));
            throw e;
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        checkCaller(chain, authorities -> authorities.checkClientTrusted(chain, type, engine));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        checkCaller(chain, authorities -> authorities.checkClientTrusted(chain, type, socket));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
        checkCaller(chain, authorities -> authorities.checkClientTrusted(chain, type));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        lastNode = List.<X509Certificate[]>of(chain);
        // The JDK matches no host name that a URI cannot have, such as shop_dynamo. gRPC leaves the port on such a
        // name.
        Optional<Address> unusual = Optional.ofNullable(engine.getPeerHost())
                .filter(host -> engine.getPeerPort() < 0)
                .flatMap(Addresses::parse);
        if (unusual.isEmpty()) {
            check(chain, authorities -> authorities.checkServerTrusted(chain, type, engine));
            return;
        }
        checkServerTrusted(chain, type);
        if (!CertificateNames.hasHost(chain[0], unusual.get().host())) {
            throw new CertificateException("No name matching " + unusual.get().host() + " found");
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        check(chain, authorities -> authorities.checkServerTrusted(chain, type, socket));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
        check(chain, authorities -> authorities.checkServerTrusted(chain, type));
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return content.authorities().getAcceptedIssuers();
    }
}

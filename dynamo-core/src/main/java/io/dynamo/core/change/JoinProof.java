package io.dynamo.core.change;

import io.dynamo.core.config.NodeSettings.Cluster;
import io.dynamo.core.link.KnownAddresses;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.core.ring.ClusterStateCodec;
import io.dynamo.core.wire.MembershipProtocol.ClusterStateMessage;
import io.dynamo.spi.Transport;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Creates and checks HMACs that prove that a joining node, and the member that answers it, know the cluster's secret. A
 * trusted TLS certificate is not enough, because clients have one too. Stateless.
 */
final class JoinProof {

    private static final String ALGORITHM = "HmacSHA256";

    private JoinProof() {}

    /** Returns whether TLS is used without a configured secret, so that any client could forge a proof. */
    static boolean lacksSecret(Cluster cluster, Transport transport) {
        return transport.isAuthenticated() && !cluster.hasOwnSecret();
    }

    /** Returns whether a state is trusted even though it does not come from a member. */
    static boolean isProven(Cluster cluster, Transport transport, ClusterStateMessage message) {
        return !lacksSecret(cluster, transport) && isSigned(cluster, message);
    }

    /** Returns the proof of a node, which no other node can use. */
    static byte[] compute(Cluster cluster, String node) {
        return compute(cluster, bytes("node " + node));
    }

    private static byte[] compute(Cluster cluster, byte[] content) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(bytes("join\0" + cluster.name() + '\0' + cluster.secret()), ALGORITHM));
            return mac.doFinal(content);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has " + ALGORITHM, e);
        }
    }

    static boolean isValid(Cluster cluster, String node, byte[] proof) {
        return MessageDigest.isEqual(compute(cluster, node), proof);
    }

    /** Returns a signed message with a cluster state. A joining node trusts only members that know the secret. */
    static ClusterStateMessage signed(Cluster cluster, ClusterState state, KnownAddresses sender) {
        byte[] bytes = ClusterStateCodec.encode(state);
        return new ClusterStateMessage(
                cluster.name(), bytes, /* refusal= */ "", compute(cluster, bytes), sender.hasMoved());
    }

    private static boolean isSigned(Cluster cluster, ClusterStateMessage message) {
        return MessageDigest.isEqual(compute(cluster, message.state()), message.proof());
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}

package io.dynamo.transport.grpc;

import io.dynamo.spi.Frame;
import io.dynamo.spi.TransportProvider.Identity;
import io.dynamo.transport.frames.FrameBatch;
import io.dynamo.transport.frames.FrameBatchMarshaller;
import io.dynamo.transport.grpc.proto.Accepted;
import io.dynamo.transport.grpc.proto.PipeGrpc;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.protobuf.ProtoUtils;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Defines the internal gRPC service that streams {@linkplain Frame frames} between nodes, and the headers with which a
 * node identifies itself.
 *
 * @param frames the service's only method
 * @param service the service, with its schema for reflection
 */
record FrameStreamService(MethodDescriptor<FrameBatch, Accepted> frames, ServiceDescriptor service) {

    /**
     * The version of this protocol. Raise it when old and new nodes can no longer exchange frames. The codec of the
     * core's messages has its own version.
     */
    static final int PROTOCOL = 1;

    private static final Metadata.Key<byte[]> CLUSTER =
            Metadata.Key.of("dynamo-cluster-bin", Metadata.BINARY_BYTE_MARSHALLER);
    private static final Metadata.Key<byte[]> NODE =
            Metadata.Key.of("dynamo-node-bin", Metadata.BINARY_BYTE_MARSHALLER);
    private static final Metadata.Key<String> VERSION =
            Metadata.Key.of("dynamo-protocol", Metadata.ASCII_STRING_MARSHALLER);
    private static final int SHOWN_CHARS_MAX = 64;
    private static final Pattern INVISIBLE = Pattern.compile("[\\p{C}\\p{Zl}\\p{Zp}]");

    static FrameStreamService withMaxFrameBytes(int maxFrameBytes) {
        MethodDescriptor<FrameBatch, Accepted> frames = PipeGrpc.getFramesMethod().toBuilder(
                        new FrameBatchMarshaller(maxFrameBytes), ProtoUtils.marshaller(Accepted.getDefaultInstance()))
                .build();
        ServiceDescriptor service = ServiceDescriptor.newBuilder(PipeGrpc.SERVICE_NAME)
                .addMethod(frames)
                .setSchemaDescriptor(PipeGrpc.getServiceDescriptor().getSchemaDescriptor())
                .build();
        return new FrameStreamService(frames, service);
    }

    static Metadata identityHeaders(Identity identity, int protocol) {
        Metadata headers = new Metadata();
        headers.put(CLUSTER, identity.cluster().getBytes(StandardCharsets.UTF_8));
        headers.put(NODE, identity.node().getBytes(StandardCharsets.UTF_8));
        headers.put(VERSION, Integer.toString(protocol));
        return headers;
    }

    /** Returns why a node with these headers must be refused, or null if it is the member that it claims to be. */
    static @Nullable String refusal(Metadata headers, Identity own, Attributes connection, boolean usesTls) {
        String version = headers.get(VERSION);
        String cluster = text(headers.get(CLUSTER));
        if (version == null || cluster == null || headers.get(NODE) == null) {
            return "it did not send its cluster, node id and protocol";
        }
        if (!version.equals(Integer.toString(PROTOCOL))) {
            return "it speaks transport protocol " + sanitize(version) + ", node " + own.node() + " speaks " + PROTOCOL
                    + ": update the older node";
        }
        if (!cluster.equals(own.cluster())) {
            return "it belongs to cluster \"" + sanitize(cluster) + "\", node " + own.node() + " to cluster \""
                    + own.cluster() + "\"";
        }
        return usesTls
                ? PeerCertificate.refusal(connection.get(Grpc.TRANSPORT_ATTR_SSL_SESSION), nodeId(headers))
                : null;
    }

    /** Returns the node id in the headers, as it was sent; empty if there is none. */
    static String nodeId(Metadata headers) {
        String node = text(headers.get(NODE));
        return node == null ? "" : node;
    }

    /** Shortens a text of an unknown sender and replaces its invisible characters, so that it is safe for logging. */
    static String sanitize(String text) {
        return sanitize(text, SHOWN_CHARS_MAX);
    }

    static String sanitize(String text, int charsMax) {
        String start = text.length() <= charsMax ? text : text.substring(0, charsMax) + "…";
        return INVISIBLE.matcher(start).replaceAll("?");
    }

    private static @Nullable String text(byte @Nullable [] utf8) {
        return utf8 == null ? null : new String(utf8, StandardCharsets.UTF_8);
    }
}

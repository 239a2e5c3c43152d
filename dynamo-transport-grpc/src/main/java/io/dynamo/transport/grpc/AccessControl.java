package io.dynamo.transport.grpc;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.dynamo.api.admin.StoreMode;
import io.dynamo.client.mapping.ErrorMapper;
import io.dynamo.client.proto.DeleteRequest;
import io.dynamo.client.proto.InspectRequest;
import io.dynamo.client.proto.PutRequest;
import io.dynamo.client.service.CallsService;
import io.dynamo.internal.admin.Inspection;
import io.dynamo.spi.ClientService;
import io.dynamo.transport.grpc.Rights.Right;
import io.grpc.Attributes;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerTransportFilter;
import io.grpc.StatusRuntimeException;
import java.security.cert.CertificateParsingException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import javax.naming.InvalidNameException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Checks each request of each service against the {@link Rights} of the caller's certificate (ADR 0053). Members may do
 * everything, and so may all callers without TLS. Thread: event loops.
 */
final class AccessControl extends ServerTransportFilter implements ServerInterceptor, CallsService.Guard {

    /** What a method needs. The rights to read and write concern the field {@code store} of its request. */
    enum Rule {
        /** Any trusted certificate, as a node that joins is not a member yet. The core ignores what others send. */
        NODE,
        /** A name that the settings know. */
        CLIENT,
        READ,
        WRITE,
        READ_OR_WRITE,
        READ_AND_WRITE,
        /** The right admin, and the right to write if the request names a store. */
        ADMIN_AND_WRITE,
        /** The right admin, and the right to read the store whose contents the response would show. */
        ADMIN_AND_READ
    }

    /** The rules by method. A method without one is for members only. */
    static final Map<String, Rule> RULES = Map.ofEntries(
            Map.entry("dynamo.internal.v1.Pipe/Frames", Rule.NODE),
            // Each call in this stream is also checked by its own rule.
            Map.entry("dynamo.internal.v1.Calls/Multiplex", Rule.CLIENT),
            Map.entry("dynamo.internal.v1.Batches/Read", Rule.READ),
            Map.entry("dynamo.internal.v1.Batches/Write", Rule.WRITE),
            Map.entry("grpc.health.v1.Health/Check", Rule.CLIENT),
            Map.entry("grpc.health.v1.Health/Watch", Rule.CLIENT),
            Map.entry("grpc.reflection.v1.ServerReflection/ServerReflectionInfo", Rule.CLIENT),
            Map.entry("dynamo.v1.Admin/Health", Rule.CLIENT),
            Map.entry("dynamo.v1.Admin/Ring", Rule.CLIENT),
            Map.entry("dynamo.v1.Admin/Locate", Rule.CLIENT),
            Map.entry("dynamo.v1.Admin/Members", Rule.CLIENT),
            Map.entry("dynamo.v1.Admin/Status", Rule.CLIENT),
            Map.entry("dynamo.v1.Admin/Change", Rule.ADMIN_AND_WRITE),
            Map.entry("dynamo.v1.Admin/Inspect", Rule.ADMIN_AND_READ),
            Map.entry("dynamo.v1.KeyValue/Open", Rule.READ_OR_WRITE),
            Map.entry("dynamo.v1.KeyValue/Get", Rule.READ),
            Map.entry("dynamo.v1.KeyValue/LongPoll", Rule.READ),
            Map.entry("dynamo.v1.KeyValue/Keys", Rule.READ),
            Map.entry("dynamo.v1.KeyValue/Scan", Rule.READ),
            Map.entry("dynamo.v1.KeyValue/Put", Rule.WRITE),
            Map.entry("dynamo.v1.KeyValue/Delete", Rule.WRITE));

    private static final Attributes.Key<List<String>> NAMES = Attributes.Key.create("names in the certificate");

    private final Rights rights;
    private final Supplier<ClientService> node;

    /** {@code node} throws an {@link IllegalStateException} until the node is open. */
    AccessControl(Rights rights, Supplier<ClientService> node) {
        this.rights = rights;
        this.node = node;
    }

    /** Reads the certificate once for each connection. */
    @Override
    public Attributes transportReady(Attributes connection) {
        SSLSession session = connection.get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
        return session == null
                ? connection
                : connection.toBuilder().set(NAMES, names(session)).build();
    }

    private static List<String> names(SSLSession session) {
        try {
            return PeerCertificate.names(session);
        } catch (SSLPeerUnverifiedException | CertificateParsingException | InvalidNameException e) {
            return List.of();
        }
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        List<String> names = call.getAttributes().get(NAMES);
        String method = call.getMethodDescriptor().getFullMethodName();
        if (names == null || RULES.get(method) == Rule.NODE) {
            return next.startCall(call, headers);
        }
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            private boolean isDenied;

            @Override
            @SuppressWarnings("unchecked") // the check returns a message of the same class
            public void onMessage(Q request) {
                if (isDenied) {
                    return;
                }
                Q allowed;
                try {
                    allowed = (Q) check(names, method, (Message) request);
                } catch (SecurityException | IllegalStateException e) {
                    isDenied = true;
                    StatusRuntimeException denial = ErrorMapper.ofRead(e);
                    call.close(denial.getStatus(), Objects.requireNonNull(denial.getTrailers()));
                    return;
                }
                super.onMessage(allowed);
            }

            @Override
            public void onHalfClose() {
                if (!isDenied) {
                    super.onHalfClose();
                }
            }
        };
    }

    @Override
    public Message check(Attributes connection, String method, Message request) {
        List<String> names = connection.get(NAMES);
        return names == null ? request : check(names, method, request);
    }

    /**
     * Checks one request, whether it is a call of its own or a part of a stream.
     *
     * @return the request to serve
     * @throws SecurityException if the caller lacks a right
     */
    Message check(List<String> names, String method, Message request) {
        FieldDescriptor field = request.getDescriptorForType().findFieldByName("store");
        String store = request instanceof InspectRequest inspect
                ? Inspection.reveals(inspect.getRequest())
                : field == null ? Rights.ALL : (String) request.getField(field);
        boolean mayWrite = rights.allow(names, Right.WRITE, store);
        Rule rule = isTracedWrite(request) ? Rule.READ_AND_WRITE : RULES.get(method);
        String missing = missing(names, rule, store, mayWrite);
        if (missing != null && !isMember(names)) {
            throw new SecurityException("the certificate of " + String.join(", ", names) + " lacks " + missing
                    + ": see transport.grpc.access on the nodes");
        }
        // A request with a mode permanently defines a new store, so only callers with write access may do that.
        FieldDescriptor mode = request.getDescriptorForType().findFieldByName("mode");
        return mode == null || mayWrite || node.get().mode(store) != StoreMode.UNDECIDED || isMember(names)
                ? request
                : request.toBuilder().clearField(mode).build();
    }

    /** The trace of a write lists all versions of its key. */
    private static boolean isTracedWrite(Message request) {
        return (request instanceof PutRequest put && put.getOptions().getTrace())
                || (request instanceof DeleteRequest delete
                        && delete.getOptions().getTrace());
    }

    private @Nullable String missing(List<String> names, @Nullable Rule rule, String store, boolean mayWrite) {
        if (rule == null) {
            return "the permissions of a member";
        }
        String read = rights.allow(names, Right.READ, store) ? null : "permission to read store " + store;
        String write = mayWrite ? null : "permission to write store " + store;
        String admin = rights.allow(names, Right.ADMIN, Rights.ALL) ? null : "the admin permission";
        return switch (rule) {
            case NODE -> null;
            case CLIENT -> rights.knows(names) ? null : "all rights";
            case READ -> read;
            case WRITE -> write;
            case READ_OR_WRITE -> read == null || mayWrite ? null : "permission to read or write store " + store;
            case READ_AND_WRITE -> write == null ? read : write;
            case ADMIN_AND_WRITE -> admin != null || store.isEmpty() ? admin : write;
            case ADMIN_AND_READ -> admin != null || store.isEmpty() ? admin : read;
        };
    }

    /** A node that is only expected does not count: an admin could otherwise add its own name, and read all stores. */
    private boolean isMember(List<String> names) {
        return node.get().admin().members().members().stream()
                .anyMatch(member ->
                        names.contains(member.id()) && !member.address().isEmpty());
    }
}

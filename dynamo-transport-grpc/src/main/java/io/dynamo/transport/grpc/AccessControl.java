package io.dynamo.transport.grpc;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.dynamo.api.admin.StoreMode;
import io.dynamo.client.mapping.ErrorMapper;
import io.dynamo.client.proto.DeleteRequest;
import io.dynamo.client.proto.InspectRequest;
import io.dynamo.client.proto.OpenRequest;
import io.dynamo.client.proto.PutRequest;
import io.dynamo.client.proto.ScanRequest;
import io.dynamo.client.proto.TopRequest;
import io.dynamo.client.proto.WriteOptions;
import io.dynamo.internal.admin.Inspection;
import io.dynamo.spi.ClientService;
import io.dynamo.transport.grpc.Permissions.Permission;
import io.dynamo.transport.service.CallsService;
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
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Checks each gRPC request against the {@link Permissions} granted to the names in the caller's certificate. Members of
 * the cluster may do everything, and so may all callers if TLS is off (ADR 0053). Runs on the event loops.
 */
final class AccessControl extends ServerTransportFilter implements ServerInterceptor, CallsService.Guard {

    /** The permissions that a method requires. Read and write apply to the store that its request names. */
    enum Rule {
        /** Any trusted certificate, as a joining node is not a member yet. The node itself filters its messages. */
        NODE,
        /** Any client that is listed under {@code transport.grpc.access}, whatever its permissions. */
        CLIENT,
        READ,
        WRITE,
        READ_OR_WRITE,
        READ_AND_WRITE,
        /** The admin permission, and the permission to write if the request names a store. */
        ADMIN_AND_WRITE,
        /** The admin permission, and the permission to read the store whose contents the response would show. */
        ADMIN_AND_READ
    }

    /** The rules by method. A method without one is for members only. */
    static final Map<String, Rule> RULES = Map.ofEntries(
            Map.entry("dynamo.internal.v1.Pipe/Frames", Rule.NODE),
            // This stream carries many calls, and each of them is also checked by its own rule.
            Map.entry("dynamo.internal.v1.Calls/Multiplex", Rule.CLIENT),
            Map.entry("dynamo.internal.v1.Batches/Read", Rule.READ),
            Map.entry("dynamo.internal.v1.Batches/Write", Rule.WRITE),
            Map.entry("dynamo.internal.v1.Top/Count", Rule.READ),
            Map.entry("grpc.health.v1.Health/Check", Rule.CLIENT),
            Map.entry("grpc.health.v1.Health/Watch", Rule.CLIENT),
            Map.entry("grpc.reflection.v1.ServerReflection/ServerReflectionInfo", Rule.CLIENT),
            Map.entry("grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo", Rule.CLIENT),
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

    private final Permissions permissions;
    private final Supplier<ClientService> node;

    /** Creates the interceptor. {@code node} throws an {@link IllegalStateException} until the node is open. */
    AccessControl(Permissions permissions, Supplier<ClientService> node) {
        this.permissions = permissions;
        this.node = node;
    }

    /** Stores the certificate's names in the connection's {@link #NAMES} attribute, which stays null without TLS. */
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
        } catch (SSLPeerUnverifiedException | CertificateParsingException e) {
            return List.of();
        }
    }

    /** Returns an interceptor for the whole server. It holds a client's call back until its permissions have been read. */
    ServerInterceptor awaitingPermissions() {
        return new ServerInterceptor() {
            @Override
            public <Q, A> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
                List<String> names = namesToCheck(call);
                if (names == null) {
                    return next.startCall(call, headers);
                }
                CompletableFuture<Void> known = permissions.lookUp(names);
                return known.isDone() ? next.startCall(call, headers) : new DelayedCall<>(known, call, headers, next);
            }
        };
    }

    private static @Nullable List<String> namesToCheck(ServerCall<?, ?> call) {
        return RULES.get(call.getMethodDescriptor().getFullMethodName()) == Rule.NODE
                ? null
                : call.getAttributes().get(NAMES);
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        List<String> names = namesToCheck(call);
        String method = call.getMethodDescriptor().getFullMethodName();
        if (names == null) {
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
     * @return the request to serve; its {@code mode} field is cleared if it would create a store without permission,
     *     and a request for the keys of all stores is limited to the readable ones
     * @throws SecurityException if the caller lacks a permission
     */
    Message check(List<String> names, String method, Message request) {
        if (request instanceof TopRequest top && !permissions.allows(names, Permission.READ, Permissions.ALL)) {
            return isMember(names) ? top : limitToReadableStores(names, top);
        }
        // A request without a store field needs the permission for all stores. An empty name means no store.
        FieldDescriptor storeField = request.getDescriptorForType().findFieldByName("store");
        String store = request instanceof InspectRequest inspect
                ? Inspection.revealedStore(inspect.getRequest())
                : storeField == null ? Permissions.ALL : (String) request.getField(storeField);
        boolean mayWrite = permissions.allows(names, Permission.WRITE, store);
        Rule rule = request instanceof OpenRequest open && open.hasDropsIndex()
                ? Rule.ADMIN_AND_WRITE
                : isReadingWrite(request) ? Rule.READ_AND_WRITE : RULES.get(method);
        String missing = missingPermission(names, rule, store, mayWrite);
        if (missing != null && !isMember(names)) {
            throw denial(names, missing);
        }
        if (mayWrite) {
            return request;
        }
        Message reading = withoutDeclarations(request);
        // The mode says how a store handles concurrent writes. The first request that names one fixes it forever, so
        // the mode is removed if the store has none yet (UNDECIDED) and the caller is a client that may not write.
        FieldDescriptor mode = request.getDescriptorForType().findFieldByName("mode");
        if (mode != null && node.get().mode(store) == StoreMode.UNDECIDED) {
            reading = reading.toBuilder().clearField(mode).build();
        }
        return reading.equals(request) || isMember(names) ? request : reading;
    }

    /** Removes what would change the definition of a store. */
    private static Message withoutDeclarations(Message request) {
        return switch (request) {
            case OpenRequest open ->
                open.toBuilder()
                        .clearForDocuments()
                        .clearForClaims()
                        .clearIndexedFields()
                        .build();
            case ScanRequest scan
            when scan.hasQuery() ->
                scan.toBuilder()
                        .setQuery(scan.getQuery().toBuilder().clearDeclaresIndex())
                        .build();
            default -> request;
        };
    }

    /** Checks the stores that a request names. If it names none, fills in those that the caller may read. */
    private TopRequest limitToReadableStores(List<String> names, TopRequest top) {
        Set<String> readable = permissions.grantedStores(names, Permission.READ);
        for (String store : top.getStoresList()) {
            if (!readable.contains(store)) {
                throw denial(names, "permission to read store " + store);
            }
        }
        if (readable.isEmpty()) {
            throw denial(names, "permission to read any store");
        }
        return top.getStoresCount() > 0
                ? top
                : top.toBuilder().addAllStores(readable).build();
    }

    private static SecurityException denial(List<String> names, String missing) {
        return new SecurityException("the certificate of " + String.join(", ", names) + " lacks " + missing
                + ": see transport.grpc.access on the nodes");
    }

    /** Returns whether the answer to a write may show the key's versions, in a trace or in the refusal of a ticket. */
    private static boolean isReadingWrite(Message request) {
        WriteOptions options = switch (request) {
            case PutRequest put -> put.getOptions();
            case DeleteRequest delete -> delete.getOptions();
            default -> WriteOptions.getDefaultInstance();
        };
        return options.getTrace() || options.hasTicket();
    }

    /** Returns the missing permission as text, or null if none is missing. A null rule admits only members. */
    private @Nullable String missingPermission(
            List<String> names, @Nullable Rule rule, String store, boolean mayWrite) {
        if (rule == null) {
            return "the permissions of a member";
        }
        // Each of these three is null if the permission is granted.
        String read = permissions.allows(names, Permission.READ, store) ? null : "permission to read store " + store;
        String write = mayWrite ? null : "permission to write store " + store;
        String admin = permissions.allows(names, Permission.ADMIN, Permissions.ALL) ? null : "the admin permission";
        return switch (rule) {
            case NODE -> null;
            case CLIENT -> permissions.isKnownClient(names) ? null : "all permissions";
            case READ -> read;
            case WRITE -> write;
            case READ_OR_WRITE -> read == null || mayWrite ? null : "permission to read or write store " + store;
            case READ_AND_WRITE -> write == null ? read : write;
            case ADMIN_AND_WRITE -> admin != null || store.isEmpty() ? admin : write;
            case ADMIN_AND_READ -> admin != null || store.isEmpty() ? admin : read;
        };
    }

    /**
     * Returns whether one of the names is a member with a known address. A node that was added but has not connected
     * yet does not count: an admin could otherwise add its own name, and read all stores.
     */
    private boolean isMember(List<String> names) {
        return node.get().admin().members().members().stream()
                .anyMatch(member ->
                        names.contains(member.id()) && !member.address().isEmpty());
    }
}

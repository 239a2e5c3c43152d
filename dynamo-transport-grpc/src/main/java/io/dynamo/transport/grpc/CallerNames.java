package io.dynamo.transport.grpc;

import io.dynamo.client.proto.AdminGrpc;
import io.dynamo.client.service.RemoteServices;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import java.security.cert.CertificateParsingException;
import java.util.List;
import javax.naming.InvalidNameException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * Passes the names in the caller's certificate to the admin service, for changes of the cluster. Other calls are open
 * to all clients.
 */
final class CallerNames implements ServerInterceptor {

    private static final String CHANGE = AdminGrpc.getChangeMethod().getFullMethodName();

    private CallerNames() {}

    static ServerServiceDefinition passedTo(ServerServiceDefinition service) {
        return ServerInterceptors.intercept(service, new CallerNames());
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        SSLSession session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
        if (session == null || !call.getMethodDescriptor().getFullMethodName().equals(CHANGE)) {
            return next.startCall(call, headers);
        }
        Context context = Context.current().withValue(RemoteServices.CALLER, names(session));
        return Contexts.interceptCall(context, call, headers, next);
    }

    private static List<String> names(SSLSession session) {
        try {
            return PeerCertificate.names(session);
        } catch (SSLPeerUnverifiedException | CertificateParsingException | InvalidNameException e) {
            return List.of();
        }
    }
}

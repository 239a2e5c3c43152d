package io.dynamo.transport.grpc;

import io.dynamo.internal.Library;
import io.dynamo.transport.grpc.proto.PipeGrpc;
import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/** Refuses calls to unknown methods, as a newer client may make them, with an error that names the node's version. */
final class UnknownCalls extends HandlerRegistry {
    @Override
    public ServerMethodDefinition<?, ?> lookupMethod(String name, @Nullable String authority) {
        Status refusal = Status.UNIMPLEMENTED.withDescription("this node runs version " + Library.VERSION
                + " and does not offer " + FrameStreamService.sanitize(name)
                + ": update the node, unless transport.grpc.clients is false");
        // Any descriptor will do, as no message is read or written.
        return ServerMethodDefinition.create(PipeGrpc.getFramesMethod(), (call, headers) -> {
            call.close(refusal, new Metadata());
            return new ServerCall.Listener<>() {};
        });
    }
}

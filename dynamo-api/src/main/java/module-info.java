/**
 * A replicated key-value store that runs inside your application. Start with {@link io.dynamo.api.DynamoNode} and {@link
 * io.dynamo.api.Store}. The module {@code io.dynamo.core} implements this API.
 */
// The modules that see the internal packages are built later. Protobuf declares its module name, but has no descriptor.
@SuppressWarnings({"module", "requires-automatic", "requires-transitive-automatic"})
module io.dynamo.api {
    requires transitive com.google.protobuf;
    requires static transitive org.jspecify;

    exports io.dynamo.api;
    exports io.dynamo.api.admin;
    exports io.dynamo.api.cart;
    exports io.dynamo.api.document;
    exports io.dynamo.api.inspect;
    exports io.dynamo.proto;
    exports io.dynamo.spi;
    exports io.dynamo.internal to
            io.dynamo.core,
            io.dynamo.dashboard,
            io.dynamo.json,
            io.dynamo.spring,
            io.dynamo.transport.grpc;
    exports io.dynamo.internal.admin to
            io.dynamo.core,
            io.dynamo.dashboard,
            io.dynamo.json,
            io.dynamo.transport.grpc;
    exports io.dynamo.internal.bulk to
            io.dynamo.json;
    exports io.dynamo.internal.operation to
            io.dynamo.core,
            io.dynamo.dashboard,
            io.dynamo.json,
            io.dynamo.transport.grpc;
    exports io.dynamo.internal.runtime to
            io.dynamo.core,
            io.dynamo.dashboard,
            io.dynamo.transport.grpc;
    exports io.dynamo.internal.store to
            io.dynamo.core,
            io.dynamo.dashboard,
            io.dynamo.json,
            io.dynamo.transport.grpc;
    exports io.dynamo.internal.update to
            io.dynamo.core,
            io.dynamo.json;
    exports io.dynamo.internal.watch to
            io.dynamo.json;

    uses io.dynamo.api.NodeProvider;
    uses io.dynamo.spi.JsonDocuments;
    uses io.dynamo.spi.StorageProvider;
    uses io.dynamo.spi.TransportProvider;
}

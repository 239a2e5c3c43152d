/**
 * A replicated key-value store that runs inside your application. Start with {@link io.dynamo.api.DynamoNode} and
 * {@link io.dynamo.api.Store}. The module {@code io.dynamo.core} implements this API.
 */
// The modules that see the internal package are built later.
// Protobuf and Config declare their module names, but have no descriptors.
@SuppressWarnings({"module", "requires-automatic", "requires-transitive-automatic"})
module io.dynamo.api {
    requires transitive com.google.protobuf;
    requires static transitive org.jspecify;
    requires typesafe.config;

    exports io.dynamo.api;
    exports io.dynamo.api.admin;
    exports io.dynamo.api.cart;
    exports io.dynamo.api.document;
    exports io.dynamo.api.inspect;
    exports io.dynamo.proto;
    exports io.dynamo.spi;
    exports io.dynamo.spi.internal to
            io.dynamo.core,
            io.dynamo.dashboard,
            io.dynamo.json,
            io.dynamo.spring,
            io.dynamo.storage.rocksdb,
            io.dynamo.testkit,
            io.dynamo.transport.grpc;

    uses io.dynamo.api.NodeProvider;
    uses io.dynamo.spi.StorageProvider;
    uses io.dynamo.spi.TransportProvider;
}

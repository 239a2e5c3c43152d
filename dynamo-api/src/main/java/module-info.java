/** What applications and plug-ins compile against. The module {@code io.dynamo.core} implements it. */
@SuppressWarnings("module") // The modules that see the internal package are built later.
module io.dynamo.api {
    requires static transitive org.jspecify;

    exports io.dynamo.api;
    exports io.dynamo.api.admin;
    exports io.dynamo.api.cart;
    exports io.dynamo.api.document;
    exports io.dynamo.api.inspect;
    exports io.dynamo.spi;
    // Jackson writes the status report for the dashboard.
    exports io.dynamo.internal to
            tools.jackson.databind,
            io.dynamo.core,
            io.dynamo.dashboard,
            io.dynamo.json,
            io.dynamo.spring,
            io.dynamo.transport.grpc;

    uses io.dynamo.api.NodeProvider;
    uses io.dynamo.spi.JsonDocuments;
    uses io.dynamo.spi.StorageProvider;
    uses io.dynamo.spi.TransportProvider;
}

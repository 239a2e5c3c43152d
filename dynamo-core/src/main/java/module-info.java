/**
 * The node, and the store layer that nodes and clients share. Applications open a node through {@link
 * io.dynamo.api.DynamoNode}.
 */
// The modules that see the internal packages are built later.
// Protobuf, Config and Micrometer declare their module names, but have no descriptors.
@SuppressWarnings({"module", "requires-automatic"})
module io.dynamo.core {
    requires transitive io.dynamo.api;
    requires com.github.benmanes.caffeine;
    requires com.google.protobuf;
    requires org.slf4j;
    requires typesafe.config;
    requires static micrometer.commons;
    requires static micrometer.core;
    requires static micrometer.observation;

    exports io.dynamo.metrics;
    exports io.dynamo.internal to
            io.dynamo.dashboard,
            io.dynamo.json,
            io.dynamo.spring,
            io.dynamo.transport.grpc;
    exports io.dynamo.internal.admin to
            io.dynamo.dashboard,
            io.dynamo.json,
            io.dynamo.transport.grpc;
    exports io.dynamo.internal.bulk to
            io.dynamo.json;
    exports io.dynamo.internal.claim to
            io.dynamo.dashboard;
    exports io.dynamo.internal.observe to
            io.dynamo.json,
            io.dynamo.transport.grpc;
    exports io.dynamo.internal.operation to
            io.dynamo.dashboard,
            io.dynamo.json,
            io.dynamo.transport.grpc;
    exports io.dynamo.internal.runtime to
            io.dynamo.dashboard,
            io.dynamo.json,
            io.dynamo.testkit,
            io.dynamo.transport.grpc;
    exports io.dynamo.internal.store to
            io.dynamo.dashboard,
            io.dynamo.json,
            io.dynamo.transport.grpc;
    exports io.dynamo.internal.top to
            io.dynamo.transport.grpc;
    exports io.dynamo.internal.update to
            io.dynamo.json;
    exports io.dynamo.internal.watch to
            io.dynamo.json;
    exports io.dynamo.core.config to
            io.dynamo.testkit;
    exports io.dynamo.core.datadir to
            io.dynamo.testkit;
    exports io.dynamo.core.embedded to
            io.dynamo.testkit;
    exports io.dynamo.core.membership to
            io.dynamo.testkit;
    exports io.dynamo.core.metrics to
            io.dynamo.testkit;
    exports io.dynamo.core.node to
            io.dynamo.testkit;
    exports io.dynamo.core.recovery to
            io.dynamo.testkit;
    exports io.dynamo.core.ring to
            io.dynamo.testkit;
    exports io.dynamo.core.runtime to
            io.dynamo.testkit;

    provides io.dynamo.api.NodeProvider with
            io.dynamo.core.embedded.CoreNodeProvider;
}

/** The node. Applications open it through {@link io.dynamo.api.DynamoNode}. */
// The testkit is built later. Protobuf, Config and Micrometer declare their module names, but have no descriptors.
@SuppressWarnings({"module", "requires-automatic"})
module io.dynamo.core {
    requires transitive io.dynamo.api;
    requires com.github.benmanes.caffeine;
    requires com.google.protobuf;
    requires org.slf4j;
    requires typesafe.config;
    requires static micrometer.core;

    exports io.dynamo.metrics;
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

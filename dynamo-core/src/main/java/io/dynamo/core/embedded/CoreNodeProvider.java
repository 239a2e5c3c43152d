package io.dynamo.core.embedded;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.NodeProvider;
import io.dynamo.core.config.ConfigFiles;
import io.dynamo.core.config.NodeSettings;
import io.dynamo.internal.Dependency;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.UnaryOperator;

/** Opens nodes and local clusters on the system's threads and clocks. */
public final class CoreNodeProvider implements NodeProvider {

    /** Called by {@link java.util.ServiceLoader}. */
    public CoreNodeProvider() {}

    @Override
    public DynamoNode open(DynamoConfig config) {
        Dependency.PROTOBUF.check(CoreNodeProvider.class);
        return open(NodeOpener.prepareAlone(config));
    }

    static DynamoNode open(NodeOpener opener) {
        NodeSettings.Cluster cluster = opener.settings().cluster();
        EmbeddedNode node = opener.open(opener.bind(), opener.settings());
        try {
            // A node with seeds may be joining, so it waits for all other members. Otherwise a majority is enough.
            if (cluster.seeds().isEmpty()) {
                Readiness.await(
                        node,
                        node.runtime(),
                        cluster.readyTimeout(),
                        node.core().nodeHealth().members().size() - 1);
            } else {
                Readiness.awaitAllLinks(node, node.runtime(), cluster.readyTimeout());
            }
            return node;
        } catch (Error e) {
            node.close();
            throw e;
        }
    }

    @Override
    public LocalCluster local(int nodes, DynamoConfig config, UnaryOperator<String> zones) {
        Dependency.PROTOBUF.check(CoreNodeProvider.class);
        return EmbeddedCluster.open(nodes, config, zones);
    }

    @Override
    public Map<String, DynamoConfig.Setting> parse(Path file) {
        return ConfigFiles.parse(file);
    }
}

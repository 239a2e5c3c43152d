package io.dynamo.api;

import java.nio.file.Path;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * Creates nodes. The module {@code dynamo-core} implements this interface, so that the API does not depend on that
 * module.
 *
 * <p><b>Internal:</b> only the modules of this library use it, and any release may change it.
 *
 * @hidden
 */
public interface NodeProvider {

    /**
     * Opens a node.
     *
     * @param config the node's settings, not yet checked
     */
    DynamoNode open(DynamoConfig config);

    /**
     * Opens a cluster in this JVM.
     *
     * @param config the settings that all nodes share, not yet checked
     * @param zones maps a node id to its zone; empty for the configured one
     */
    LocalCluster local(int nodes, DynamoConfig config, UnaryOperator<String> zones);

    /**
     * Parses a configuration file.
     *
     * @param file a HOCON, JSON or properties file
     * @return settings by dotted name without the leading {@code dynamo.}, in the order of the file
     */
    Map<String, DynamoConfig.Setting> parse(Path file);

    /**
     * {@return the provider on the class path}
     *
     * @throws IllegalStateException if there is none
     */
    static NodeProvider find() {
        return Plugins.load(NodeProvider.class)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException(
                        "no Dynamo node implementation on the class path; add the dependency io.dynamo:dynamo-core"
                                + Plugins.ignored(NodeProvider.class)));
    }
}

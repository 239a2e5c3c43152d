package io.dynamo.core.config;

import io.dynamo.api.ConfigException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The result of reading a configuration. Plug-ins check their own settings when they are created. After that,
 * {@link #require} returns the node's settings or reports all problems together.
 *
 * @param node the typed settings; contains defaults in place of refused values, so do not use it while there are
 *     problems
 * @param seedTimeout how long a node without data waits to join or bootstrap a cluster
 * @param problems all problems outside the settings of plug-ins
 */
public record LoadedConfig(
        NodeSettings node,
        PluginSelection storage,
        PluginSelection transport,
        Duration seedTimeout,
        List<String> problems) {

    public LoadedConfig {
        problems = List.copyOf(problems);
    }

    /**
     * Returns the settings, or fails with all problems.
     *
     * @param pluginProblems the problems that plug-ins found in their settings, or that a plug-in is missing
     * @throws ConfigException if there is any problem; lists all
     */
    public NodeSettings require(List<String> pluginProblems) {
        List<String> all = new ArrayList<>(problems);
        all.addAll(pluginProblems);
        if (!all.isEmpty()) {
            throw new ConfigException(all);
        }
        return node;
    }
}

package io.dynamo.server;

import io.dynamo.api.ConfigException;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoConfig.Setting;
import io.dynamo.internal.SettingNames;
import io.dynamo.spi.PluginConfig;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** Collects a command's settings. Environment variables override the file, and system properties override both. */
final class Settings {

    private static final String CLIENT_PREFIX = "client.";

    /** Matches node settings that have no fixed names: the elements of the seed list, and plug-in settings. */
    private static final String NODE_ONLY_PATTERN = "(cluster\\.seeds|(advanced\\.)?(storage|transport))\\..*";

    private final DynamoConfig file;
    private final Map<String, Setting> settings;

    Settings(DynamoConfig file, Map<String, String> variables, UnaryOperator<DynamoConfig> withProperties) {
        this.file = file;
        DynamoConfig config = file;
        for (Map.Entry<String, String> variable : new TreeMap<>(variables).entrySet()) {
            Optional<String> name = SettingNames.ofVariable(variable.getKey(), variable.getValue());
            if (name.isPresent()) {
                config = config.with(name.get(), variable.getValue(), variable.getKey());
            }
        }
        settings = withProperties.apply(config).settings();
    }

    /** Overrides a file's settings with environment variables and system properties. */
    static Settings withOverrides(DynamoConfig file) {
        return new Settings(file, System.getenv(), DynamoConfig::withSystemProperties);
    }

    /**
     * Returns the settings for a node. In a container, the node shares its environment with client commands, so it may
     * see their {@code client.*} settings. These are validated, and then dropped unless the file has them.
     */
    DynamoConfig forNode() {
        List<String> problems = PluginConfig.select("client", settings, "")
                .declareBuiltIn("client")
                .problems();
        if (!problems.isEmpty()) {
            throw new ConfigException(problems);
        }
        return select(name -> isForNode(name) || file.get(name).isPresent());
    }

    /** Returns all but the node and testkit settings. Unknown names remain, so that the client reports them. */
    DynamoConfig forClient() {
        return select(Settings::isForClient);
    }

    static boolean isForNode(String name) {
        return !name.startsWith(CLIENT_PREFIX);
    }

    static boolean isForClient(String name) {
        return name.startsWith(CLIENT_PREFIX)
                || !(SettingNames.isKnown(name)
                        || name.matches(NODE_ONLY_PATTERN)
                        || name.matches(SettingNames.TEST_PROPERTY_REGEX));
    }

    private DynamoConfig select(Predicate<String> isWanted) {
        Map<String, Setting> wanted = new LinkedHashMap<>(settings);
        wanted.keySet().removeIf(isWanted.negate());
        return file.withOnly(wanted);
    }
}

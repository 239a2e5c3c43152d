package io.dynamo.server;

import io.dynamo.api.ConfigException;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoConfig.Setting;
import io.dynamo.internal.SettingNames;
import io.dynamo.spi.PluginConfig;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** Collects the settings of a command: {@code DYNAMO_…} overrides the file, and {@code -Ddynamo.…} overrides both. */
final class Settings {

    private static final String CLIENT = "client.";

    /** Matches what only a node can check: its list of seeds, and the settings of its plug-ins. */
    private static final String OF_A_NODE = "(cluster\\.seeds|(advanced\\.)?(storage|transport))\\..*";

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
    static Settings over(DynamoConfig file) {
        return new Settings(file, System.getenv(), DynamoConfig::withSystemProperties);
    }

    /** Omits the variables and properties of a client: in a container, a node and the commands share them. */
    DynamoConfig ofNode() {
        List<String> problems = PluginConfig.select("client", settings, "")
                .declareBuiltIn("client")
                .problems();
        if (!problems.isEmpty()) {
            throw new ConfigException(problems);
        }
        return select(name -> !name.startsWith(CLIENT) || file.get(name).isPresent());
    }

    /** Omits the settings of a node and of the testkit. Unknown names remain, so that the client refuses them. */
    DynamoConfig ofClient() {
        return select(name -> name.startsWith(CLIENT)
                || !(SettingNames.isKnown(name) || name.matches(OF_A_NODE) || name.matches(SettingNames.OF_TESTS)));
    }

    private DynamoConfig select(Predicate<String> isWanted) {
        DynamoConfig config = DynamoConfig.empty();
        for (Map.Entry<String, Setting> entry : settings.entrySet()) {
            Setting setting = entry.getValue();
            if (isWanted.test(entry.getKey())) {
                config = config.with(entry.getKey(), setting.text(), setting.origin());
            }
        }
        return config;
    }
}

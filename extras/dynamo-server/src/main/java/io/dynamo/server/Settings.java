package io.dynamo.server;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoConfig.Setting;
import io.dynamo.internal.SettingNames;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.UnaryOperator;

/** Collects the settings of a command: {@code DYNAMO_…} overrides the file, and {@code -Ddynamo.…} overrides both. */
final class Settings {

    private static final String PREFIX = SettingNames.VARIABLE_PREFIX;
    private static final String CLIENT = "client.";

    private final Map<String, Setting> settings;

    Settings(DynamoConfig file, Map<String, String> variables, UnaryOperator<DynamoConfig> withProperties) {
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

    /** Returns all settings but those of a client: in a container, a node and the commands share their variables. */
    DynamoConfig ofNode() {
        return select((name, setting) -> !name.startsWith(CLIENT));
    }

    /**
     * Returns the settings of a client. Includes variables that are not node settings either, so that the client
     * rejects unknown ones.
     */
    DynamoConfig ofClient() {
        return select((name, setting) -> name.startsWith(CLIENT)
                || (setting.origin().startsWith(PREFIX) && !SettingNames.isInKnownSection(name)));
    }

    private DynamoConfig select(BiPredicate<String, Setting> isWanted) {
        DynamoConfig config = DynamoConfig.empty();
        for (Map.Entry<String, Setting> entry : settings.entrySet()) {
            Setting setting = entry.getValue();
            if (isWanted.test(entry.getKey(), setting)) {
                config = config.with(entry.getKey(), setting.text(), setting.origin());
            }
        }
        return config;
    }
}

package io.dynamo.server;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoConfig.Setting;
import io.dynamo.internal.SettingNames;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;

/** Collects the settings of a command: {@code DYNAMO_…} overrides the file, and {@code -Ddynamo.…} overrides both. */
final class Settings {

    private static final String PREFIX = SettingNames.VARIABLE_PREFIX;
    private static final String SEEDS = "cluster.seeds";
    private static final String CLIENT = "client.";

    private final Map<String, Setting> settings;

    Settings(DynamoConfig file, Map<String, String> variables, DynamoConfig properties) {
        settings = new LinkedHashMap<>(file.settings());
        new TreeMap<>(variables)
                .forEach((variable, value) -> SettingNames.ofVariable(variable, value)
                        .ifPresent(name -> override(name, new Setting(value, variable))));
        properties.settings().forEach(this::override);
    }

    /** Overrides a file's settings with environment variables and system properties. */
    static Settings over(DynamoConfig file) {
        return new Settings(file, System.getenv(), DynamoConfig.empty().withSystemProperties());
    }

    /** Replaces a setting, or all elements of a list. Only a node's seeds have to be split: other lists take commas. */
    private void override(String name, Setting setting) {
        settings.keySet().removeIf(known -> known.matches(Pattern.quote(name) + "\\.\\d+"));
        if (!name.equals(SEEDS)) {
            settings.put(name, setting);
            return;
        }

        String[] seeds =
                setting.text().isBlank() ? new String[0] : setting.text().split(",", -1);
        for (int i = 0; i < seeds.length; i++) {
            settings.put(SEEDS + "." + i, new Setting(seeds[i].strip(), setting.origin()));
        }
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

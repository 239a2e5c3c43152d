package io.dynamo.core.config;

import java.util.regex.Pattern;

/**
 * A setting with its type, default and description.
 *
 * @param name the dotted name; {@code NAME} stands for a name that the user chooses, {@code INDEX} for a list index
 * @param defaultValue the default value, or its description if it is computed
 * @param computed whether the default depends on other settings or does not exist
 */
record SettingDefinition<T>(String name, SettingType<T> type, String defaultValue, boolean computed, String meaning) {

    /** Defines a setting with a fixed default. */
    static <T> SettingDefinition<T> of(String name, SettingType<T> type, String defaultValue, String meaning) {
        if (type.parse(defaultValue) == null) {
            throw new IllegalArgumentException(name + ": the default " + defaultValue + " is not " + type.allowed());
        }
        return new SettingDefinition<>(name, type, defaultValue, false, meaning);
    }

    /** Defines a setting without a default, or with one that depends on other settings. */
    static <T> SettingDefinition<T> computed(String name, SettingType<T> type, String defaultValue, String meaning) {
        return new SettingDefinition<>(name, type, defaultValue, true, meaning);
    }

    boolean isWild() {
        return name.contains("NAME") || name.contains("INDEX");
    }

    /** Returns the name of this setting for one store, profile or list index. */
    String at(String chosen) {
        return name.replace("NAME", chosen).replace("INDEX", chosen);
    }

    boolean matches(String given) {
        if (!isWild()) {
            return name.equals(given);
        }
        String regex = Pattern.quote(name).replace("NAME", "\\E[^.\"]+\\Q").replace("INDEX", "\\E\\d{1,4}\\Q");
        return given.matches(regex);
    }
}

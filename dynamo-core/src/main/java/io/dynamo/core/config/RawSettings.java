package io.dynamo.core.config;

import io.dynamo.api.DynamoConfig.Setting;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The settings as text, and the problems found in them so far. */
final class RawSettings {

    private static final int SHOWN_MAX = 100;

    private final Map<String, Setting> settings;
    private final Set<String> problems = new LinkedHashSet<>();

    RawSettings(Map<String, Setting> settings) {
        this.settings = settings;
    }

    /** Returns the parsed value; the default if it is missing or refused. */
    <T> T read(SettingDefinition<T> setting) {
        return read(setting, "");
    }

    /** Reads the value for one store, profile or list index. */
    <T> T read(SettingDefinition<T> setting, String chosen) {
        T defaultValue = setting.type().parse(setting.defaultValue());
        if (defaultValue == null) {
            throw new IllegalArgumentException(setting.name() + " has no default");
        }
        return find(setting, chosen).orElse(defaultValue);
    }

    /** Returns the parsed value; empty if it is missing or refused. */
    <T> Optional<T> find(SettingDefinition<T> setting) {
        return find(setting, "");
    }

    /** Reads the value for one store, profile or list index. */
    <T> Optional<T> find(SettingDefinition<T> settingDefinition, String chosen) {
        String name = settingDefinition.at(chosen);
        Setting setting = settings.get(name);
        if (setting == null) {
            return Optional.empty();
        }
        Optional<T> value = Optional.ofNullable(settingDefinition.type().parse(setting.text()));
        if (value.isEmpty()) {
            refuse(name, settingDefinition.type().allowed());
        }
        return value;
    }

    boolean has(String name) {
        return settings.containsKey(name);
    }

    /** Returns the names directly below a section, in the order given: store names or list indexes. */
    Set<String> below(String section) {
        Set<String> names = new LinkedHashSet<>();
        for (String name : settings.keySet()) {
            if (name.startsWith(section + ".")) {
                String rest = name.substring(section.length() + 1);
                int dot = rest.indexOf('.');
                if (dot != 0 && !rest.startsWith("\"")) {
                    names.add(dot < 0 ? rest : rest.substring(0, dot));
                }
            }
        }
        return names;
    }

    /**
     * Returns the indexes of a list, sorted by number: a system property that overrides one element must not move it to
     * the end.
     */
    List<String> indexes(String list) {
        return below(list).stream()
                .filter(index -> index.matches("\\d{1,4}"))
                .sorted(Comparator.comparingInt(Integer::parseInt))
                .toList();
    }

    /** Returns a setting with value and origin, as problems show it. */
    String show(String name) {
        Setting setting = settings.get(name);
        return setting == null
                ? name + " (not set" + placeOf(name.substring(0, Math.max(0, name.lastIndexOf('.')))) + ")"
                : name + " = " + shown(name, setting) + " (" + setting.origin() + ")";
    }

    /** Returns the origin of a missing setting's section, if the section exists. */
    private String placeOf(String section) {
        for (Map.Entry<String, Setting> one : settings.entrySet()) {
            if (one.getKey().startsWith(section + ".")) {
                return "; " + section + " is given at " + one.getValue().origin();
            }
        }
        return "";
    }

    /** Reports a missing setting that another section requires. */
    void missing(String name, String section, String allowed) {
        problem(name + " (not set" + placeOf(section) + "); allowed: " + allowed);
    }

    /** Returns a setting as problems show it, with its default if it was not given. */
    String show(String name, Object defaultValue) {
        return has(name) ? show(name) : name + " = " + defaultValue + " (default)";
    }

    void refuse(String name, String allowed) {
        problem(show(name) + "; allowed: " + allowed);
    }

    void problem(String text) {
        problems.add(text);
    }

    List<String> problems() {
        return new ArrayList<>(problems);
    }

    private static String shown(String name, Setting setting) {
        if (name.endsWith("secret")) {
            return "***";
        }
        String text = setting.text();
        return text.length() <= SHOWN_MAX ? text : text.substring(0, SHOWN_MAX) + "...";
    }
}

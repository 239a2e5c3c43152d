package io.dynamo.spi;

import io.dynamo.api.DynamoConfig.Setting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads a plug-in's own part of the configuration, for example everything under {@code storage.rocksdb}. Reading a
 * setting also declares its name. {@link #problems()} then lists invalid values and undeclared names.
 *
 * <p>Thread: used by one thread, while a node opens.
 */
public final class PluginConfig {

    private static final int SHOWN_MAX = 100;
    private static final Pattern SECRET = Pattern.compile("(secret|password)$");

    private final String prefix;
    private final Map<String, Setting> settings;
    private final String chosenBy;
    private final Map<String, String> declared = new LinkedHashMap<>();
    private final List<String> problems = new ArrayList<>();

    /**
     * Wraps a part of the configuration.
     *
     * @param prefix the dotted name of this part, for messages
     * @param settings the settings of this part, without the prefix
     */
    public PluginConfig(String prefix, Map<String, Setting> settings) {
        this(prefix, settings, "");
    }

    /**
     * Wraps the part of the configuration that belongs to a chosen plug-in.
     *
     * @param prefix the dotted name of this part, for messages
     * @param settings the settings of this part, without the prefix
     * @param chosenBy the setting that chose the plug-in, with value and origin, for messages about missing settings
     */
    public PluginConfig(String prefix, Map<String, Setting> settings, String chosenBy) {
        this.prefix = prefix;
        this.settings = new LinkedHashMap<>(settings);
        this.chosenBy = chosenBy;
    }

    /** {@return the names of all settings that are given, without the prefix} For names that the user chooses. */
    public List<String> keys() {
        return List.copyOf(settings.keySet());
    }

    /**
     * Reads a text.
     *
     * @param key the setting's name, without the prefix
     * @param defaultValue the default; null if the setting is required
     * @return the value; empty if a required setting is missing, which is then reported as a problem
     */
    public String text(String key, @Nullable String defaultValue) {
        return read(key, defaultValue, "text", "", value -> value);
    }

    /**
     * Reads a whole number within a range.
     *
     * @param key the setting's name, without the prefix
     */
    public long number(String key, long defaultValue, long min, long max) {
        String allowed = "a whole number from " + min + " to " + max;
        return read(key, Long.toString(defaultValue), allowed, defaultValue, value -> {
            long number = Long.parseLong(value.trim());
            return number < min || number > max ? null : number;
        });
    }

    /**
     * Reads a size, written as a number with an optional unit (B, KiB, MiB, GiB).
     *
     * @param key the setting's name, without the prefix
     * @param min the smallest allowed value in bytes
     */
    public long bytes(String key, long defaultValue, long min) {
        String allowed = "a size of at least " + min + " bytes, for example 64MiB";
        return read(key, Long.toString(defaultValue), allowed, defaultValue, value -> {
            Long size = ConfigUnits.bytes(value);
            return size == null || size < min ? null : size;
        });
    }

    /**
     * Reads a duration, written as a number with a unit (ms, s, m, h, d).
     *
     * @param key the setting's name, without the prefix
     * @return the value, positive
     */
    public Duration duration(String key, Duration defaultValue) {
        String allowed = "a positive duration, for example 500ms";
        return read(key, defaultValue.toMillis() + "ms", allowed, defaultValue, value -> {
            Duration duration = ConfigUnits.duration(value);
            return duration == null || duration.isNegative() || duration.isZero() ? null : duration;
        });
    }

    /**
     * Reads a boolean.
     *
     * @param key the setting's name, without the prefix
     */
    public boolean flag(String key, boolean defaultValue) {
        return read(key, Boolean.toString(defaultValue), "true or false", defaultValue, value -> switch (value.trim()) {
            case "true", "yes", "on" -> true;
            case "false", "no", "off" -> false;
            default -> null;
        });
    }

    /**
     * Reports a problem that the plug-in found itself.
     *
     * @param key the setting's name, without the prefix
     * @param allowed the allowed values, in words
     */
    public void refuse(String key, String allowed) {
        Setting setting = settings.get(key);
        problems.add((setting == null ? prefix + "." + key + " (not set" + placeOf(key) + ")" : show(key, setting))
                + "; allowed: " + allowed);
    }

    private String show(String key, Setting setting) {
        String text = setting.text();
        String shown = text.length() <= SHOWN_MAX ? text : text.substring(0, SHOWN_MAX) + "...";
        return prefix + "." + key + " = " + (SECRET.matcher(key).find() ? "***" : shown) + " (" + setting.origin()
                + ")";
    }

    /**
     * Returns where the section of a missing setting begins or, without such a section, which setting chose the
     * plug-in.
     */
    private String placeOf(String key) {
        String section = key.substring(0, key.lastIndexOf('.') + 1);
        for (Map.Entry<String, Setting> one : settings.entrySet()) {
            if (one.getKey().startsWith(section)) {
                String name = section.isEmpty() ? prefix : prefix + "." + section.substring(0, section.length() - 1);
                return "; " + name + " is given at " + one.getValue().origin();
            }
        }
        return chosenBy.isEmpty() ? "" : "; asked for by " + chosenBy;
    }

    /**
     * Returns all problems found so far: invalid values, missing required settings, and settings that were never read.
     *
     * @return the problems; empty if there are none
     */
    public List<String> problems() {
        List<String> all = new ArrayList<>(problems);
        settings.forEach((key, setting) -> {
            if (!declared.containsKey(key)) {
                all.add(show(key, setting) + ": unknown key; nearest known: " + prefix + "."
                        + ConfigUnits.nearest(key, declared.keySet()));
            }
        });
        return all;
    }

    private <T> T read(
            String key,
            @Nullable String defaultValue,
            String allowed,
            T fallback,
            Function<String, @Nullable T> parse) {
        declared.put(key, allowed);
        Setting setting = settings.get(key);
        if (setting == null && defaultValue == null) {
            problems.add(prefix + "." + key + " is required (not set" + placeOf(key) + "); allowed: " + allowed);
            return fallback;
        }
        String text = setting == null ? defaultValue : setting.text();
        @Nullable T value;
        try {
            value = parse.apply(text);
        } catch (RuntimeException e) {
            value = null;
        }
        if (value == null) {
            refuse(key, allowed);
            return fallback;
        }
        return value;
    }
}

package io.dynamo.api;

import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Holds the settings of a node by dotted name ({@code quorum.n}, {@code storage.engine}, …), each with the place where
 * it was set. Immutable. Settings come from a file, a map or {@linkplain #with code}.
 *
 * <p>Names and values are checked when a node is opened, and all problems are reported together.
 * {@code docs/configuration.md} lists the names, units and defaults. Environment variables are never read. System
 * properties are read only by {@link #withSystemProperties()}.
 */
public final class DynamoConfig {

    private static final DynamoConfig EMPTY = new DynamoConfig(Map.of());

    /**
     * A value and the place where it was set.
     *
     * @param text the value as written
     * @param origin the place, for example {@code dynamo.conf: 12}
     */
    public record Setting(String text, String origin) {}

    private final Map<String, Setting> settings;

    private DynamoConfig(Map<String, Setting> settings) {
        this.settings = settings;
    }

    /** {@return a configuration without settings, so that every default applies} */
    public static DynamoConfig empty() {
        return EMPTY;
    }

    /**
     * Reads a HOCON, JSON or properties file. All settings are under {@code dynamo}.
     *
     * @return the configuration, not yet checked against the known names
     * @throws ConfigException if the file cannot be read or parsed
     */
    public static DynamoConfig load(Path file) {
        Objects.requireNonNull(file, "file");
        return new DynamoConfig(Collections.unmodifiableMap(
                new LinkedHashMap<>(NodeProvider.find().parse(file))));
    }

    /**
     * Wraps a map of settings, for example from Spring, MicroProfile, the environment or a test.
     *
     * @param settings values by dotted name, with or without the leading {@code dynamo.}
     */
    public static DynamoConfig of(Map<String, String> settings) {
        Objects.requireNonNull(settings, "settings");
        DynamoConfig config = EMPTY;
        return config.overlay(settings, "map");
    }

    /**
     * Returns a copy of this configuration with one setting replaced.
     *
     * @param name the dotted name, with or without the leading {@code dynamo.}
     * @param value the value as it would be written in a file
     */
    public DynamoConfig with(String name, Object value) {
        return with(name, value, "code");
    }

    /**
     * Returns a copy of this configuration with one setting replaced, and records where it came from.
     *
     * @param origin the place where it was set, for messages
     */
    public DynamoConfig with(String name, Object value, String origin) {
        Objects.requireNonNull(name, "name");
        Objects.requireNonNull(value, "value");
        Objects.requireNonNull(origin, "origin");
        return overlay(Map.of(name, String.valueOf(value)), origin);
    }

    /**
     * {@return a copy in which every system property that starts with {@code dynamo.} replaces the setting of its name}
     * For programs, not for libraries: system properties belong to the whole process.
     */
    public DynamoConfig withSystemProperties() {
        Map<String, Setting> merged = new LinkedHashMap<>(settings);
        for (String name :
                System.getProperties().stringPropertyNames().stream().sorted().toList()) {
            if (name.startsWith("dynamo.")) {
                merged.put(plain(name), new Setting(System.getProperty(name), "-D" + name));
            }
        }
        return new DynamoConfig(Collections.unmodifiableMap(merged));
    }

    /**
     * Returns all settings in the order in which they were given.
     *
     * @return settings by dotted name without the leading {@code dynamo.}. A name that begins with a dot was found
     *     outside {@code dynamo} in a file, and is refused when a node is opened
     */
    public Map<String, Setting> settings() {
        return settings;
    }

    /**
     * Returns the text of one setting.
     *
     * @param name the dotted name
     * @return the value as written; empty if it was not set
     */
    public Optional<String> get(String name) {
        Objects.requireNonNull(name, "name");
        return Optional.ofNullable(settings.get(plain(name))).map(Setting::text);
    }

    private DynamoConfig overlay(Map<String, String> over, String origin) {
        Map<String, Setting> merged = new LinkedHashMap<>(settings);
        over.forEach((name, text) -> {
            Objects.requireNonNull(name, "the name of a setting");
            Objects.requireNonNull(text, () -> "the value of " + name);
            merged.put(plain(name), new Setting(text, origin));
        });
        return new DynamoConfig(Collections.unmodifiableMap(merged));
    }

    private static String plain(String name) {
        return name.startsWith("dynamo.") ? name.substring("dynamo.".length()) : name;
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        settings.forEach((name, setting) -> text.append(name)
                .append(" = ")
                .append(name.endsWith("secret") ? "***" : setting.text())
                .append("  # ")
                .append(setting.origin())
                .append('\n'));
        return text.toString();
    }
}

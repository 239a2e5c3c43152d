package io.dynamo.api;

import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Holds the settings of a node or client by dotted name, such as {@code quorum.n}. Settings come from a file, a map,
 * system properties or {@linkplain #with code}. Immutable and thread-safe.
 *
 * <pre>{@code
 * DynamoConfig config = DynamoConfig.empty()
 *         .with("storage.rocksdb.path", Path.of("data"))
 *         .with("cluster.seeds", List.of("127.0.0.1:7101", "127.0.0.1:7102"))
 *         .with("request.timeout", Duration.ofSeconds(2));
 * }</pre>
 *
 * <p>In every source, a list may be written as comma-separated text. Setting a list replaces all its earlier elements.
 * Blanks and line ends around a value are dropped, unless the name of the setting contains "secret" or "password".
 *
 * <p>Names and values are checked when a node is opened, and all problems are reported together.
 * {@code docs/configuration.md} lists the names, units and defaults. Environment variables are never read. System
 * properties are read only by {@link #withSystemProperties()}.
 */
public final class DynamoConfig {

    private static final DynamoConfig EMPTY = new DynamoConfig(Map.of(), null, null);
    private static final String SEEDS = "cluster.seeds";
    private static final Pattern SECRET = Pattern.compile("(?i)^(?!stores\\.).*(secret|password)");
    private static final Pattern OUTER_BLANKS = Pattern.compile("^[\\h\\v]+|(?<![\\h\\v])[\\h\\v]+\\z");
    private static final Pattern INDEX = Pattern.compile("\\.\\d+$");
    private static final Pattern BUILT_IN_PLUGIN =
            Pattern.compile("storage\\.engine=(?i:memory|rocksdb)|transport\\.type=(?i:grpc|in-process)");

    /**
     * A value and the place where it was set.
     *
     * @param text the value as written
     * @param origin the place, for example {@code dynamo.conf: 12}
     */
    public record Setting(String text, String origin) {}

    private final Map<String, Setting> settings;
    private final @Nullable Path file;
    private final @Nullable Function<String, Optional<Setting>> lookup;

    private DynamoConfig(
            Map<String, Setting> settings, @Nullable Path file, @Nullable Function<String, Optional<Setting>> lookup) {
        this.lookup = lookup;
        this.settings = settings;
        this.file = file;
    }

    /** {@return a configuration without settings, so that every default applies} */
    public static DynamoConfig empty() {
        return EMPTY;
    }

    /**
     * Reads a HOCON, JSON or properties file. All settings are under {@code dynamo}.
     *
     * @return the configuration, not yet checked against the known names
     * @throws ConfigException if the file, or a file that it includes, cannot be read or parsed
     */
    public static DynamoConfig load(Path file) {
        Objects.requireNonNull(file, "file");
        return new DynamoConfig(Map.of(), file, null)
                .overlay(NodeProvider.find().parse(file));
    }

    /**
     * Wraps a map of settings, for example from Spring, MicroProfile, the environment or a test.
     *
     * @param settings values by dotted name, with or without the leading {@code dynamo.}
     */
    public static DynamoConfig of(Map<String, String> settings) {
        Objects.requireNonNull(settings, "settings");
        return EMPTY.overlay(settings, "map");
    }

    /**
     * Returns a copy of this configuration with one setting replaced.
     *
     * @param name the dotted name, with or without the leading {@code dynamo.}
     * @param value text as it would be written in a file, a number, a boolean, a {@link Path}, a
     *     {@link java.time.Duration}, or a collection or array of the elements of a list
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
        return overlay(Map.of(name, text(value)), origin);
    }

    /**
     * {@return a copy in which every system property that starts with {@code dynamo.} replaces the setting of its name}
     * Call this in applications only, not in libraries, because system properties belong to the whole process.
     */
    public DynamoConfig withSystemProperties() {
        Map<String, Setting> properties = new LinkedHashMap<>();
        for (String name :
                System.getProperties().stringPropertyNames().stream().sorted().toList()) {
            if (name.matches("(?i)dynamo\\..*")) {
                properties.put(withoutPrefix(name), new Setting(System.getProperty(name), "-D" + name));
            }
        }
        return overlay(properties);
    }

    /**
     * {@return a copy that has the given settings instead of its own, and the same {@link #file}}
     *
     * @hidden
     */
    public DynamoConfig withOnly(Map<String, Setting> replacements) {
        Objects.requireNonNull(replacements, "replacements");
        return new DynamoConfig(Map.of(), file, lookup).overlay(replacements);
    }

    /**
     * {@return a copy with a source of settings that cannot list its names} A node asks it for the names that are not
     * known in advance: the settings of a store when it is first used, and those that a plug-in declares.
     *
     * @param source returns the setting of a dotted name; thread-safe
     * @hidden
     */
    public DynamoConfig withLookup(Function<String, Optional<Setting>> source) {
        return new DynamoConfig(settings, file, Objects.requireNonNull(source, "source"));
    }

    /**
     * {@return the source given to {@link #withLookup}, if any}
     *
     * @hidden
     */
    public Optional<Function<String, Optional<Setting>>> lookup() {
        return Optional.ofNullable(lookup);
    }

    /**
     * {@return the file from which this configuration was loaded, if any}
     *
     * @hidden
     */
    public Optional<Path> file() {
        return Optional.ofNullable(file);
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
     * @param name the dotted name; the seeds of a node are {@code cluster.seeds.0}, {@code cluster.seeds.1}, and so on
     * @return the value without outer blanks; empty if it was not set
     */
    public Optional<String> get(String name) {
        Objects.requireNonNull(name, "name");
        return Optional.ofNullable(settings.get(withoutPrefix(name))).map(Setting::text);
    }

    /**
     * {@return the name of the selected storage engine} This is {@code storage.engine} if it is set. Otherwise it is
     * {@code rocksdb} if there is a setting under {@code storage.rocksdb}, such as the path, and {@code memory} if not.
     */
    public String storageEngine() {
        // Any setting counts, so that a misspelled "path" is reported instead of leaving the data in memory.
        boolean hasRocksDb = settings.keySet().stream().anyMatch(name -> name.startsWith("storage.rocksdb."));
        return get("storage.engine").orElse(hasRocksDb ? "rocksdb" : "memory");
    }

    private static String text(Object value) {
        if (value instanceof Collection<?> elements) {
            return elements.stream().map(Object::toString).collect(Collectors.joining(","));
        }
        return value instanceof Object[] elements ? text(List.of(elements)) : value.toString();
    }

    /** Only {@code cluster.seeds} is split into numbered elements here; other lists stay comma-separated text. */
    private static void put(Map<String, Setting> settings, String name, Setting setting) {
        String text = SECRET.matcher(name).find() ? setting.text() : trim(setting.text());
        if (name.equals(SEEDS)) {
            List<String> seeds = Stream.of(text.split(",", -1))
                    .map(DynamoConfig::trim)
                    .filter(seed -> !seed.isEmpty())
                    .toList();
            for (int i = 0; i < seeds.size(); i++) {
                settings.put(SEEDS + "." + i, new Setting(seeds.get(i), setting.origin()));
            }
            if (seeds.isEmpty() && !text.isEmpty()) {
                // Only commas, as from unset variables. Keep them to be refused, or the node would start alone.
                settings.put(SEEDS + ".0", new Setting(text, setting.origin()));
            }
        } else {
            boolean isKeyword = BUILT_IN_PLUGIN.matcher(name + "=" + text).matches();
            settings.put(name, new Setting(isKeyword ? text.toLowerCase(Locale.ROOT) : text, setting.origin()));
        }
    }

    private static String trim(String text) {
        return OUTER_BLANKS.matcher(text).replaceAll("");
    }

    private DynamoConfig overlay(Map<String, String> overrides, String origin) {
        Map<String, Setting> named = new LinkedHashMap<>();
        overrides.forEach((name, text) -> {
            Objects.requireNonNull(name, "the name of a setting");
            Objects.requireNonNull(text, () -> "the value of " + name);
            named.put(withoutPrefix(name), new Setting(text, origin));
        });
        return overlay(named);
    }

    /** Replaces settings. The name of a list replaces all its elements. */
    private DynamoConfig overlay(Map<String, Setting> overrides) {
        Map<String, Setting> merged = new LinkedHashMap<>(settings);
        // Only these names need a search for elements, so that the time stays linear.
        Set<String> lists = new LinkedHashSet<>();
        Stream.concat(settings.keySet().stream(), overrides.keySet().stream())
                .forEach(name -> listOf(name).ifPresent(lists::add));
        overrides.forEach((name, setting) -> {
            if (lists.contains(name)) {
                merged.keySet().removeIf(key -> listOf(key).equals(Optional.of(name)));
            }
            put(merged, name, setting);
        });
        return new DynamoConfig(Collections.unmodifiableMap(merged), file, lookup);
    }

    /** Returns the name of the list of which a setting is an element. */
    private static Optional<String> listOf(String name) {
        return INDEX.matcher(name).find() ? Optional.of(name.substring(0, name.lastIndexOf('.'))) : Optional.empty();
    }

    private static String withoutPrefix(String name) {
        return name.startsWith("dynamo.") ? name.substring("dynamo.".length()) : name;
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        settings.forEach((name, setting) -> text.append(name)
                .append(" = ")
                .append(SECRET.matcher(name).find() ? "***" : setting.text())
                .append("  # ")
                .append(setting.origin())
                .append('\n'));
        return text.toString();
    }
}

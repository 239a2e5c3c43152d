package io.dynamo.spi;

import io.dynamo.api.DynamoConfig.Setting;
import io.dynamo.spi.internal.ConfigUnits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads one section of the configuration, for example everything under {@code storage.rocksdb}. Plug-ins, the node and
 * the client all read their settings with this class.
 *
 * <p>One call declares a setting, with its type and limits, and reads it:
 *
 * <pre>{@code
 * int threads = config.number("threads", 1, 64, 4);
 * }</pre>
 *
 * <p>A key is the name of a setting without the section. The key {@code advanced.x} stands for
 * {@code advanced.SECTION.x}. Limits are inclusive, and a default outside them throws
 * {@link IllegalArgumentException}. An invalid value is read as the default, so that {@link #problems()} can list all
 * mistakes at once. A configured key that the plug-in never declares is a problem too, and the node refuses to start.
 *
 * <p>This class is not thread-safe. It is used by one thread while a node or client opens.
 */
public final class PluginConfig {

    /**
     * The {@linkplain Setting#origin origin} of the {@code path} and {@code port} settings that a local cluster
     * generates for each node. They are not reported as unknown if a plug-in does not declare them.
     *
     * @hidden
     */
    public static final String LOCAL_CLUSTER = "DynamoNode.local";

    private static final int SHOWN_CHARS_MAX = 100;
    private static final String ADVANCED = "advanced.";
    private static final Pattern SECRET = Pattern.compile("(?i)secret|password");

    private final String section;
    private final Map<String, Setting> settings;
    private final String chosenBy;
    private final Map<String, SettingDeclaration> declared = new LinkedHashMap<>();
    private final Set<String> problems = new LinkedHashSet<>();
    private Function<String, Optional<Setting>> lookup = name -> Optional.empty();

    /**
     * Wraps the settings of a section.
     *
     * @param section the dotted name of the section; empty for the top level
     * @param settings its settings by key
     */
    public PluginConfig(String section, Map<String, Setting> settings) {
        this(section, settings, /* chosenBy= */ "");
    }

    private PluginConfig(String section, Map<String, Setting> settings, String chosenBy) {
        this.section = section;
        this.settings = new LinkedHashMap<>(settings);
        this.chosenBy = chosenBy;
    }

    /**
     * Selects a section from a whole configuration.
     *
     * @param chosenBy the setting that chose the plug-in, with value and origin, for messages about missing settings
     * @hidden
     */
    public static PluginConfig select(String section, Map<String, Setting> all, String chosenBy) {
        Map<String, Setting> own = new LinkedHashMap<>();
        all.forEach((name, setting) -> keyIn(section, name).ifPresent(key -> own.put(key, setting)));
        return new PluginConfig(section, own, chosenBy);
    }

    /**
     * Makes this reader ask a source for each setting that is declared but not configured, and returns this reader.
     *
     * @hidden
     */
    public PluginConfig useLookup(Function<String, Optional<Setting>> source) {
        lookup = source;
        return this;
    }

    /**
     * Asks the source of {@link #useLookup} for a key that was not known in advance. Any thread may call this at any time.
     *
     * @hidden
     */
    public Optional<Setting> lookUp(String key) {
        return lookup.apply(fullName(key));
    }

    /**
     * Declares a setting of the library itself (see {@link SettingDeclaration}), and returns this reader.
     *
     * @hidden
     */
    public PluginConfig declare(SettingDeclaration setting) {
        declared.put(setting.name(), setting);
        return this;
    }

    private PluginConfig declare(String key, String allowed, @Nullable String defaultValue) {
        SettingDeclaration setting = new SettingDeclaration(key, allowed, defaultValue, "", "");
        if (defaultValue != null && !defaultValue.isEmpty() && !setting.allows(defaultValue)) {
            throw new IllegalArgumentException(
                    fullName(key) + " has the default " + defaultValue + "; allowed: " + allowed);
        }
        if (!settings.containsKey(key)) {
            lookup.apply(fullName(key)).ifPresent(found -> settings.put(key, found));
        }
        return declare(setting);
    }

    /**
     * Declares the library's own settings of one section, and returns this reader.
     *
     * @hidden
     */
    public PluginConfig declareBuiltIn(String builtInSection) {
        for (SettingDeclaration known : SettingDeclaration.builtIn()) {
            keyIn(builtInSection, known.name()).ifPresent(key -> declare(key, known.allowed(), known.defaultValue()));
        }
        return this;
    }

    /** {@return the keys of all settings that are configured} Use this method where the user chooses the names. */
    public List<String> keys() {
        return List.copyOf(settings.keySet());
    }

    /** {@return the configured value of a declared setting; empty if there is none, or if it is invalid} */
    public Optional<String> given(String key) {
        return Optional.ofNullable(settings.get(key))
                .flatMap(setting -> declaration(key)
                        .filter(known -> known.allows(setting.text()))
                        .map(known -> known.canonical(setting.text())));
    }

    /** Declares a setting that allows any text, and reads it. Without a default, it is required. */
    public String text(String key, @Nullable String defaultValue) {
        return declare(key, "text", defaultValue).text(key);
    }

    /** Declares a setting that allows one of several words, and reads it. */
    public String choice(String key, List<String> allowed, String defaultValue) {
        return declare(key, "one of " + String.join(", ", allowed), defaultValue)
                .text(key);
    }

    /** Declares an integer, and reads it. */
    public int number(String key, int min, int max, int defaultValue) {
        return declare(key, "a whole number from " + min + " to " + max, Integer.toString(defaultValue))
                .number(key);
    }

    /** Declares a size, which users write as in {@code 64MiB}, and reads it. All numbers are bytes. */
    public long bytes(String key, long min, long max, long defaultValue) {
        String allowed = "a size from " + ConfigUnits.text(min) + " to " + ConfigUnits.text(max);
        return declare(key, allowed, ConfigUnits.text(defaultValue)).bytes(key);
    }

    /** Declares a duration, which users write as in {@code 500ms}, and reads it. */
    public Duration duration(String key, Duration min, Duration max, Duration defaultValue) {
        String allowed = "a duration from " + ConfigUnits.text(min) + " to " + ConfigUnits.text(max);
        return declare(key, allowed, ConfigUnits.text(defaultValue)).duration(key);
    }

    /** Declares a boolean, and reads it. */
    public boolean flag(String key, boolean defaultValue) {
        return declare(key, "true or false", Boolean.toString(defaultValue)).flag(key);
    }

    /**
     * Reads a declared string; empty if the setting has neither a value nor a default.
     *
     * @hidden
     */
    public String text(String key) {
        SettingDeclaration known =
                declaration(key).orElseThrow(() -> new IllegalArgumentException(fullName(key) + " is not declared"));
        if (known.defaultValue() == null && !settings.containsKey(key)) {
            problems.add(
                    fullName(key) + " is required (not set" + locationHint(key) + "); allowed: " + known.allowed());
        }
        return given(key).orElse(Objects.requireNonNullElse(known.defaultValue(), ""));
    }

    /**
     * Reads a declared integer; 0 if there is none.
     *
     * @hidden
     */
    public int number(String key) {
        String text = text(key).trim();
        return text.isEmpty() ? 0 : Integer.parseInt(text);
    }

    /**
     * Reads a declared size in bytes; 0 if there is none.
     *
     * @hidden
     */
    public long bytes(String key) {
        return Objects.requireNonNullElse(ConfigUnits.bytes(text(key).trim()), 0L);
    }

    /**
     * Reads a declared duration; zero if there is none.
     *
     * @hidden
     */
    public Duration duration(String key) {
        return Objects.requireNonNullElse(ConfigUnits.duration(text(key).trim()), Duration.ZERO);
    }

    /**
     * Reads a declared boolean; false if there is none.
     *
     * @hidden
     */
    public boolean flag(String key) {
        return text(key).trim().matches("true|yes|on");
    }

    /**
     * Reads a setting that may be {@code off}, or have no value. The result is then empty.
     *
     * @param reader a method of this class, such as {@code config::duration}
     * @hidden
     */
    public <T> Optional<T> optional(String key, Function<String, T> reader) {
        String text = text(key);
        return text.isEmpty() || text.equals("off") ? Optional.empty() : Optional.of(reader.apply(key));
    }

    /**
     * Reports a setting that failed the caller's own validation.
     *
     * @param allowed the allowed values, as human-readable text
     */
    public void refuse(String key, String allowed) {
        problems.add(describe(key) + "; allowed: " + allowed);
    }

    /** {@return a setting with its value and origin, for messages} Secrets are masked. */
    public String describe(String key) {
        Setting setting = settings.get(key);
        if (setting == null) {
            String value =
                    declaration(key).map(SettingDeclaration::defaultValue).orElse("");
            return fullName(key)
                    + (value.isEmpty() ? " (not set" + locationHint(key) + ")" : " = " + value + " (default)");
        }
        // Also mask the value of a secret whose key is misspelled.
        String possibleKeys = declaration(key).isPresent() ? key : key + " " + suggestKey(key);
        String text = SECRET.matcher(possibleKeys).find() ? "***" : setting.text();
        String brief = text.length() <= SHOWN_CHARS_MAX ? text : text.substring(0, SHOWN_CHARS_MAX) + "...";
        return fullName(key) + " = " + brief + " (" + setting.origin() + ")";
    }

    /** {@return all problems so far: undeclared keys, wrong values, missing settings, and those that were reported} */
    public List<String> problems() {
        List<String> all = new ArrayList<>();
        settings.forEach((key, setting) -> {
            SettingDeclaration known = declaration(key).orElse(null);
            if (known == null && !setting.origin().equals(LOCAL_CLUSTER)) {
                all.add(describe(key) + ": unknown key; nearest known: " + fullName(suggestKey(key)));
            } else if (known != null && !known.allows(setting.text())) {
                all.add(describe(key) + "; allowed: " + known.describeAllowed(setting.text()));
            }
        });
        all.addAll(problems);
        return all;
    }

    private Optional<SettingDeclaration> declaration(String key) {
        return declared.values().stream().filter(known -> known.matches(key)).findFirst();
    }

    /** Converts a full setting name to its key within a section; empty if the name belongs to another section. */
    private static Optional<String> keyIn(String section, String name) {
        String tier = name.startsWith(ADVANCED) ? ADVANCED : "";
        String prefix = tier + section + ".";
        return name.startsWith(prefix) ? Optional.of(tier + name.substring(prefix.length())) : Optional.empty();
    }

    private String fullName(String key) {
        String tier = key.startsWith(ADVANCED) ? ADVANCED : "";
        return section.isEmpty() ? key : tier + section + "." + key.substring(tier.length());
    }

    /**
     * Returns the location to report for a missing setting: that of a related setting, or else of the setting that
     * chose the plug-in.
     */
    private String locationHint(String key) {
        String parent = key.substring(0, key.lastIndexOf('.') + 1);
        for (Map.Entry<String, Setting> entry : settings.entrySet()) {
            if (entry.getKey().startsWith(parent)) {
                return "; " + fullName(parent).replaceFirst("\\.$", "") + " is given at "
                        + entry.getValue().origin();
            }
        }
        return chosenBy.isEmpty() ? "" : "; asked for by " + chosenBy;
    }

    /**
     * Suggests a declared key for an unknown one, by the first of these that applies: the unknown key with one missing
     * segment inserted; a key that begins with the unknown one; the key with the smallest edit distance. In a declared
     * key, {@code NAME} stands for a name that the user chooses, and is filled in from the unknown key.
     */
    private String suggestKey(String unknown) {
        String[] given = unknown.split("\\.", -1);
        // In "stores.durability", the last segment is a setting and not a store's name, so it must not fill in NAME.
        boolean endsInSetting = declared.keySet().stream().anyMatch(key -> key.endsWith("." + given[given.length - 1]));
        int nameSegments = endsInSetting ? given.length - 1 : given.length;
        Set<String> known = new LinkedHashSet<>();
        for (SettingDeclaration setting : declared.values()) {
            String[] parts = setting.name().replace(".INDEX", "").split("\\.", -1);
            StringBuilder name = new StringBuilder();
            for (int i = 0; i < parts.length; i++) {
                // Try inserting this segment, because edit distance would not find a missing one such as "grpc". Never
                // insert the one before NAME, such as "stores": any misspelled word would then pass as a store's name.
                List<String> completed = new ArrayList<>(List.of(given));
                completed.add(Math.min(i, given.length - 1), parts[i]);
                if (setting.matches(String.join(".", completed))
                        && !setting.name().contains(parts[i] + ".NAME")) {
                    return String.join(".", completed);
                }
                boolean isWildcard = parts[i].equals("NAME");
                name.append(i == 0 ? "" : ".")
                        .append(isWildcard && i < nameSegments && !given[i].isEmpty() ? given[i] : parts[i]);
            }
            known.add(name.toString());
        }
        // If the unknown key is a section, such as "storage", suggest its first setting.
        return known.stream()
                .filter(name -> name.startsWith(unknown + "."))
                .findFirst()
                .orElseGet(() -> ConfigUnits.nearest(unknown, known));
    }
}

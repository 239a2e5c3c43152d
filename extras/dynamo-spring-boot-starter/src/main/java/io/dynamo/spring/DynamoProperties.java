package io.dynamo.spring;

import io.dynamo.api.ConfigException;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoConfig.Setting;
import io.dynamo.internal.SettingNames;
import io.dynamo.spi.PluginConfig;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.StreamSupport;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.boot.origin.PropertySourceOrigin;
import org.springframework.core.env.Environment;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;

/**
 * Converts Spring's properties under {@code dynamo} to the library's settings. Each setting keeps its origin, such as a
 * file and line, for error messages. The library validates the names and values.
 */
final class DynamoProperties {
    private static final ConfigurationPropertyName ROOT = ConfigurationPropertyName.of("dynamo");
    private static final String SEEDS = "cluster.seeds";

    private static final String SESSIONS = "http-session";

    private final List<IterableConfigurationPropertySource> sources;
    private final Map<String, Setting> settings = new LinkedHashMap<>();
    private final Map<String, Setting> sessionSettings = new LinkedHashMap<>();

    /** Takes each setting from the first source that has it. A list counts as one setting, as it does in Spring. */
    DynamoProperties(Environment environment) {
        sources = StreamSupport.stream(
                        ConfigurationPropertySources.get(environment).spliterator(), false)
                .filter(IterableConfigurationPropertySource.class::isInstance)
                .map(IterableConfigurationPropertySource.class::cast)
                .toList();
        for (IterableConfigurationPropertySource source : sources) {
            refuseSpringPrefix(source);
            propertiesOf(source).forEach((name, elements) -> addIfAbsent(name, elements, environment));
        }
        if (!sessionConfig().problems().isEmpty()) {
            throw new ConfigException(sessionConfig().problems());
        }
        // Spring cannot unset a property, so a profile turns the client off with empty seeds.
        Setting seeds = settings.get("client.seeds");
        if (seeds != null && seeds.text().isBlank()) {
            settings.keySet().removeIf(name -> name.startsWith("client.") && SettingNames.isKnown(name));
        }
    }

    /** Refuses {@code spring.[data.]dynamo.*}, a likely mistake. Ignoring it would start an isolated node. */
    private static void refuseSpringPrefix(IterableConfigurationPropertySource source) {
        for (ConfigurationPropertyName name :
                source.filter(one -> one.toString().matches("spring\\.(data\\.)?dynamo[.\\[].*"))) {
            ConfigurationProperty property = source.getConfigurationProperty(name);
            if (property != null
                    && !SettingNames.isKubernetesVariable(
                            originalName(property), property.getValue().toString())) {
                throw new ConfigException(List.of(name + " (" + property.getOrigin()
                        + "): unknown key; use the prefix dynamo at the top level, or DYNAMO_ for a variable"));
            }
        }
    }

    private static String originalName(ConfigurationProperty property) {
        return property.getOrigin() instanceof PropertySourceOrigin origin ? origin.getPropertyName() : "";
    }

    private void addIfAbsent(String name, List<ConfigurationProperty> elements, Environment environment) {
        if (name.startsWith(SESSIONS + ".")) {
            sessionSettings.computeIfAbsent(
                    name.substring(SESSIONS.length() + 1), absent -> setting(elements, environment));
        } else {
            settings.computeIfAbsent(name, absent -> setting(elements, environment));
        }
    }

    /** Returns the settings of HTTP sessions, which the library does not know. */
    PluginConfig sessionConfig() {
        return new PluginConfig(
                        SESSIONS, DynamoConfig.empty().withOnly(sessionSettings).settings())
                .declareBuiltIn(SESSIONS);
    }

    /** Returns whether the properties describe a client, not a node. */
    boolean isClient() {
        return settings.keySet().stream().anyMatch(name -> name.startsWith("client."));
    }

    /**
     * Returns the configuration of the node or client.
     *
     * @throws ConfigException if a member of a cluster has no id of its own
     */
    DynamoConfig config() {
        DynamoConfig config = DynamoConfig.empty().withOnly(settings);
        Setting seed = config.settings().get(SEEDS + ".0");
        // The default id is the host name. Pods get new names, so every deployment would leave dead members behind.
        if (seed != null && !isClient() && !settings.containsKey("node.id")) {
            throw new ConfigException(List.of("node.id (not set; " + SEEDS + " is given at " + seed.origin()
                    + "); allowed: an id that this instance keeps across deployments. Instances without one"
                    + " set client.seeds instead"));
        }
        return config;
    }

    /** Groups a source's properties by setting name (a list has one per element). Skips the testkit's properties. */
    private Map<String, List<ConfigurationProperty>> propertiesOf(IterableConfigurationPropertySource source) {
        Map<String, List<ConfigurationProperty>> found = new LinkedHashMap<>();
        source.stream().filter(ROOT::isAncestorOf).sorted().forEach(property -> {
            ConfigurationProperty value = source.getConfigurationProperty(property);
            if (value != null
                    && !(isSystemProperties(source)
                            && property.toString().matches("dynamo\\." + SettingNames.TEST_PROPERTY_REGEX))) {
                nameOf(value)
                        .ifPresent(name -> found.computeIfAbsent(name, absent -> new ArrayList<>())
                                .add(value));
            }
        });
        return found;
    }

    /**
     * Returns the setting name of a property, without any list index; empty if the property is to be ignored. An
     * unknown {@code DYNAMO_} variable is ignored if a placeholder refers to it, since the application has defined it.
     */
    private Optional<String> nameOf(ConfigurationProperty property) {
        String original = originalName(property);
        if (original.startsWith(SettingNames.VARIABLE_PREFIX)) {
            return SettingNames.ofVariable(
                            original.replaceFirst("_\\d+_?$", ""),
                            property.getValue().toString())
                    .filter(name -> SettingNames.isKnown(name) || !isUsedInPlaceholder(original));
        }
        ConfigurationPropertyName name = property.getName();
        return Optional.of(settingName(name.isLastElementIndexed() ? name.getParent() : name));
    }

    private boolean isUsedInPlaceholder(String variable) {
        return sources.stream()
                .flatMap(source -> source.stream().map(source::getConfigurationProperty))
                .map(property -> property == null ? "" : property.getValue().toString())
                .anyMatch(text -> text.contains("${" + variable + "}") || text.contains("${" + variable + ":"));
    }

    private static String settingName(ConfigurationPropertyName property) {
        return SettingNames.canonical(IntStream.range(1, property.getNumberOfElements())
                .mapToObj(i -> property.getElement(i, Form.ORIGINAL))
                .collect(Collectors.joining(".")));
    }

    private static boolean isSystemProperties(ConfigurationPropertySource source) {
        return source.getUnderlyingSource() instanceof PropertySource<?> named
                && named.getName().equals(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME);
    }

    private static Setting setting(List<ConfigurationProperty> elements, Environment environment) {
        String text = elements.stream()
                .map(ConfigurationProperty::getValue)
                // YAML parses "off" as false, so undo that. The library accepts "off" wherever it accepts "false".
                .map(value -> value.equals(false) ? "off" : value.toString())
                .map(environment::resolveRequiredPlaceholders)
                .collect(Collectors.joining(","));
        return new Setting(text, String.valueOf(elements.get(0).getOrigin()));
    }
}

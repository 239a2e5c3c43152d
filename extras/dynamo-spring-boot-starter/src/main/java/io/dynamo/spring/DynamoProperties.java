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
 * Collects Spring's properties under {@code dynamo} as settings of the library, each with the place where it was set. The
 * library checks names and values.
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
        if (!sessions().problems().isEmpty()) {
            throw new ConfigException(sessions().problems());
        }
        // Spring cannot unset a property, so a profile turns the client off with empty seeds.
        Setting seeds = settings.get("client.seeds");
        if (seeds != null && seeds.text().isBlank()) {
            settings.keySet().removeIf(name -> name.startsWith("client.") && SettingNames.isKnown(name));
        }
    }

    /** Spring's own stores are configured under these prefixes. Ignoring them would start a private node in memory. */
    private static void refuseSpringPrefix(IterableConfigurationPropertySource source) {
        for (ConfigurationPropertyName name :
                source.filter(one -> one.toString().matches("spring\\.(data\\.)?dynamo[.\\[].*"))) {
            ConfigurationProperty property = source.getConfigurationProperty(name);
            if (property != null
                    && !SettingNames.isOfAService(
                            givenName(property), property.getValue().toString())) {
                throw new ConfigException(List.of(name + " (" + property.getOrigin()
                        + "): unknown key; use the prefix dynamo at the top level, or DYNAMO_ for a variable"));
            }
        }
    }

    private static String givenName(ConfigurationProperty property) {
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
    PluginConfig sessions() {
        return new PluginConfig(SESSIONS, sessionSettings).declareBuiltIn(SESSIONS);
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
        DynamoConfig config = DynamoConfig.empty();
        for (Map.Entry<String, Setting> entry : settings.entrySet()) {
            Setting setting = entry.getValue();
            config = config.with(entry.getKey(), setting.text(), setting.origin());
        }
        Setting seed = config.settings().get(SEEDS + ".0");
        // The library would take the machine's name. Every deployment of pods would then leave dead members behind.
        if (seed != null && !isClient() && !settings.containsKey("node.id")) {
            throw new ConfigException(List.of("node.id (not set; " + SEEDS + " is given at " + seed.origin()
                    + "); allowed: an id that this instance keeps across deployments. Instances without one"
                    + " set client.seeds instead"));
        }
        return config;
    }

    /** Returns the properties of one source by the name of their setting; a list has several. */
    private Map<String, List<ConfigurationProperty>> propertiesOf(IterableConfigurationPropertySource source) {
        Map<String, List<ConfigurationProperty>> found = new LinkedHashMap<>();
        source.stream().filter(ROOT::isAncestorOf).sorted().forEach(property -> {
            ConfigurationProperty value = source.getConfigurationProperty(property);
            if (value != null
                    && !(isSystemProperties(source)
                            && property.toString().matches("dynamo\\." + SettingNames.OF_TESTS))) {
                nameOf(value)
                        .ifPresent(name -> found.computeIfAbsent(name, absent -> new ArrayList<>())
                                .add(value));
            }
        });
        return found;
    }

    /** Reads a variable as the command does, except that it may be an element of a list, or fill a placeholder. */
    private Optional<String> nameOf(ConfigurationProperty property) {
        String given = givenName(property);
        if (given.startsWith(SettingNames.VARIABLE_PREFIX)) {
            return SettingNames.ofVariable(
                            given.replaceFirst("_\\d+_?$", ""),
                            property.getValue().toString())
                    .filter(name -> SettingNames.isKnown(name) || !fillsPlaceholder(given));
        }
        ConfigurationPropertyName name = property.getName();
        return Optional.of(settingName(name.isLastElementIndexed() ? name.getParent() : name));
    }

    private boolean fillsPlaceholder(String variable) {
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
                // YAML reads "off" as false. The library takes "off" wherever it takes "false".
                .map(value -> value.equals(false) ? "off" : value.toString())
                .map(environment::resolveRequiredPlaceholders)
                .collect(Collectors.joining(","));
        return new Setting(text, String.valueOf(elements.get(0).getOrigin()));
    }
}

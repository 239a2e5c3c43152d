package io.dynamo.spring;

import io.dynamo.api.ConfigException;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoConfig.Setting;
import io.dynamo.internal.SettingNames;
import io.dynamo.spi.PluginConfig;
import io.dynamo.spi.SettingDeclaration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.boot.origin.PropertySourceOrigin;
import org.springframework.core.env.CompositePropertySource;
import org.springframework.core.env.Environment;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;

/**
 * Converts Spring's properties under {@code dynamo} to the library's settings. Each setting keeps its origin, such as a
 * file and line, for error messages. The library validates the names and values.
 */
final class DynamoProperties {
    private static final Logger LOG = LoggerFactory.getLogger(DynamoProperties.class);
    private static final ConfigurationPropertyName ROOT = ConfigurationPropertyName.of("dynamo");
    private static final String SEEDS = "cluster.seeds";

    private static final String ACCESS = "transport.grpc.access";
    private static final String SESSIONS = "http-session";

    private final Environment environment;
    private final List<IterableConfigurationPropertySource> sources;
    private final List<ConfigurationPropertySource> lookupSources;
    private final Map<String, Setting> settings = new LinkedHashMap<>();
    private final Map<String, Setting> sessionSettings = new LinkedHashMap<>();

    /** Takes each setting from the first source that has it. A list counts as one setting, as it does in Spring. */
    DynamoProperties(Environment environment) {
        this.environment = environment;
        List<ConfigurationPropertySource> all =
                flatten(ConfigurationPropertySources.get(environment)).toList();
        sources = all.stream()
                .filter(IterableConfigurationPropertySource.class::isInstance)
                .map(IterableConfigurationPropertySource.class::cast)
                .toList();
        lookupSources = all.stream().filter(PropertyLookup::isNeeded).toList();
        Set<String> names = lookupSources.isEmpty() ? Set.of() : namesToLookUp();
        for (ConfigurationPropertySource source : all) {
            if (source instanceof IterableConfigurationPropertySource listing) {
                refuseSpringPrefix(listing);
                propertiesOf(listing).forEach(this::addIfAbsent);
            }
            if (PropertyLookup.isNeeded(source)) {
                lookUp(source, names);
            }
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

    /** Replaces each composite source with its members, because it cannot list any names if one of them cannot. */
    private static Stream<ConfigurationPropertySource> flatten(Iterable<ConfigurationPropertySource> sources) {
        return StreamSupport.stream(sources.spliterator(), false)
                .flatMap(source -> source.getUnderlyingSource() instanceof CompositePropertySource composite
                        ? flatten(ConfigurationPropertySources.from(composite.getPropertySources()))
                        : Stream.of(source));
    }

    /** Returns the listed names, and those of the declared settings, for each store and client that is listed. */
    private Set<String> namesToLookUp() {
        Set<String> listed = new LinkedHashSet<>();
        sources.forEach(source -> listed.addAll(propertiesOf(source).keySet()));
        Set<String> names = new LinkedHashSet<>(listed);
        for (SettingDeclaration setting : SettingDeclaration.builtIn()) {
            String[] around = setting.name().replace(".INDEX", "").split("NAME", -1);
            if (around.length == 1) {
                names.add(around[0]);
            } else {
                listed.stream()
                        .filter(name -> name.startsWith(around[0]))
                        .map(name -> name.substring(around[0].length()).replaceFirst("\\.[^.]*$", ""))
                        .forEach(chosen -> names.add(around[0] + chosen + around[1]));
            }
        }
        return names;
    }

    private void lookUp(ConfigurationPropertySource source, Set<String> names) {
        for (String name : names) {
            List<ConfigurationProperty> elements = PropertyLookup.find(source, "dynamo." + name);
            if (!elements.isEmpty()) {
                addIfAbsent(name, elements);
            }
        }
        // A wrong prefix would affect all settings, so it is enough to try those that say where the data lives.
        for (String name : List.of("client.seeds", SEEDS, "storage.engine", "storage.rocksdb.path")) {
            for (String prefix : List.of("spring.dynamo.", "spring.data.dynamo.")) {
                PropertyLookup.find(source, prefix + name).forEach(DynamoProperties::refuseSpringPrefix);
            }
        }
    }

    /** Returns a setting that no source has listed. The node asks for those of a store or a plug-in. */
    private Optional<Setting> lookUp(String name) {
        return lookupSources.stream()
                .map(source -> PropertyLookup.find(source, "dynamo." + name))
                .filter(elements -> !elements.isEmpty())
                .findFirst()
                .map(this::setting);
    }

    /** Refuses {@code spring.[data.]dynamo.*}, a likely mistake. Ignoring it would start an isolated node. */
    private static void refuseSpringPrefix(IterableConfigurationPropertySource source) {
        for (ConfigurationPropertyName name :
                source.filter(one -> one.toString().matches("spring\\.(data\\.)?dynamo[.\\[].*"))) {
            ConfigurationProperty property = source.getConfigurationProperty(name);
            if (property != null) {
                refuseSpringPrefix(property);
            }
        }
    }

    private static void refuseSpringPrefix(ConfigurationProperty property) {
        if (!SettingNames.isKubernetesVariable(
                originalName(property), property.getValue().toString())) {
            throw new ConfigException(List.of(property.getName() + " (" + property.getOrigin()
                    + "): unknown key; use the prefix dynamo at the top level, or DYNAMO_ for a variable"));
        }
    }

    private static String originalName(ConfigurationProperty property) {
        return property.getOrigin() instanceof PropertySourceOrigin origin ? origin.getPropertyName() : "";
    }

    private void addIfAbsent(String name, List<ConfigurationProperty> elements) {
        if (name.startsWith(SESSIONS + ".")) {
            sessionSettings.computeIfAbsent(name.substring(SESSIONS.length() + 1), absent -> setting(elements));
        } else {
            settings.computeIfAbsent(name, absent -> setting(elements));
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
        return lookupSources.isEmpty() ? config : withAccessControl(config).withLookup(this::lookUp);
    }

    /**
     * Turns access control on if a source that hides its names may grant permissions. The node asks for them when a client
     * connects. It cannot tell whether the source names other clients, so it must not let an unnamed one do everything.
     */
    private DynamoConfig withAccessControl(DynamoConfig config) {
        if (isClient()
                || config.get("transport.grpc.tls.cert")
                        .filter(path -> !path.isBlank())
                        .isEmpty()
                || settings.keySet().stream().anyMatch(name -> name.startsWith(ACCESS))
                || lookupSources.stream().noneMatch(this::hidesNames)) {
            return config;
        }
        LOG.info("A property source does not list its names, so each client needs permissions under dynamo.{}", ACCESS);
        return config.with(ACCESS, "");
    }

    private boolean hidesNames(ConfigurationPropertySource source) {
        Set<String> listed = source instanceof IterableConfigurationPropertySource listing
                ? propertiesOf(listing).keySet()
                : Set.of();
        return PropertyLookup.listsNoNames(source)
                || settings.keySet().stream()
                        .anyMatch(name -> !listed.contains(name)
                                && !PropertyLookup.find(source, "dynamo." + name)
                                        .isEmpty());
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

    private Setting setting(List<ConfigurationProperty> elements) {
        String text = elements.stream()
                .map(ConfigurationProperty::getValue)
                // YAML parses "off" as false, so undo that. The library accepts "off" wherever it accepts "false".
                .map(value -> value.equals(false) ? "off" : value.toString())
                .map(environment::resolveRequiredPlaceholders)
                .collect(Collectors.joining(","));
        return new Setting(text, String.valueOf(elements.get(0).getOrigin()));
    }
}

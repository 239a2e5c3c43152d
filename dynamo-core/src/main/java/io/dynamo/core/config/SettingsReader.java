package io.dynamo.core.config;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoConfig.Setting;
import io.dynamo.api.Plugins;
import io.dynamo.core.config.NodeSettings.AntiEntropy;
import io.dynamo.core.config.NodeSettings.Cluster;
import io.dynamo.core.config.NodeSettings.Detector;
import io.dynamo.core.config.NodeSettings.Hints;
import io.dynamo.core.config.NodeSettings.Limits;
import io.dynamo.core.config.NodeSettings.Requests;
import io.dynamo.internal.Addresses;
import io.dynamo.spi.Address;
import io.dynamo.spi.PluginConfig;
import io.dynamo.spi.SettingDeclaration;
import io.dynamo.spi.StorageProvider;
import io.dynamo.spi.TransportProvider;
import io.dynamo.spi.internal.ConfigUnits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Converts settings by dotted name into typed {@link NodeSettings}, and collects all problems instead of failing at the
 * first. The settings of plug-ins (storage engines and transports) are set aside for the plug-ins to read.
 */
public final class SettingsReader {

    // Not configurable. They are part of NodeSettings because the simulator uses smaller values.
    private static final Duration PROBE_BACKOFF_MAX = Duration.ofSeconds(30);
    private static final int EXCHANGES_MAX = 16;

    private static final long HINT_BYTES_IN_MEMORY = 64 << 20;
    private static final long HINT_BYTES_ON_DISK = 1 << 30;
    private static final long FIXED_HEAP_BYTES = 256L << 20;

    /** Splits a plug-in's setting into an optional "advanced.", a section such as "storage.rocksdb", and the key. */
    private static final Pattern PLUGIN_SETTING =
            Pattern.compile("(advanced\\.|)((?:storage|transport)\\.[^.]+)(\\..+)");

    /** Matches a setting that grants a client access. The client's name may contain dots; an index may follow. */
    private static final String PERMISSION = "transport\\.grpc\\.access\\..+\\.(read|write|admin)(\\.\\d+)?";

    /** Matches the access section or one client's entry. Left empty, it enables access control but grants nothing. */
    private static final String NO_PERMISSION = "transport\\.grpc\\.access(\\.[^.]+|\\.\"[^\"]+\")?";

    private static final String SELECTS_GRPC = "cluster\\.seeds\\.\\d+|(advanced\\.)?transport\\.grpc\\..+";

    private static final List<String> BUILT_IN_SECTIONS =
            List.of("storage.memory", "storage.rocksdb", "transport.in-process", "transport.grpc");

    private static final List<SettingDeclaration> NODE_SETTINGS = SettingDeclaration.builtIn().stream()
            .filter(one -> !one.name().matches("(client|http-session)\\..*"))
            .toList();

    private final DynamoConfig given;
    private final PluginConfig config;
    private final List<String> problems = new ArrayList<>();
    private final Map<String, Setting> settings;
    private final Map<String, Setting> pluginSettings = new LinkedHashMap<>();
    private final String engine;
    private final long heapBytes;

    private SettingsReader(DynamoConfig given, long heapBytes) {
        this.given = given;
        this.settings = given.settings();
        this.engine = given.storageEngine();
        this.heapBytes = heapBytes;
        Map<String, Setting> nodeSettings = new LinkedHashMap<>();
        settings.forEach((name, setting) -> {
            if (name.startsWith(ConfigFiles.FOREIGN_KEY_PREFIX)) {
                problems.add(describeTopLevelKey(name.substring(ConfigFiles.FOREIGN_KEY_PREFIX.length()), setting));
            } else if (name.matches("seeds?")) {
                problems.add(new PluginConfig("", settings).describe(name)
                        + ": unknown key; nearest known: cluster.seeds for a member, client.seeds for a client");
            } else {
                (isPluginSetting(name, setting) ? pluginSettings : nodeSettings).put(name, setting);
            }
        });
        this.config = new PluginConfig(/* section= */ "", nodeSettings);
        NODE_SETTINGS.forEach(config::declare);
        // A plug-in setting that is left in nodeSettings may have a mistyped section. Declare its key under each
        // third-party plug-in (config.text does that), so that the error message can suggest the right section.
        nodeSettings.keySet().stream()
                .map(PLUGIN_SETTING::matcher)
                .filter(Matcher::matches)
                .forEach(name -> thirdPartySections()
                        .forEach(section -> config.text(name.group(1) + section + name.group(3), "")));
    }

    /** Returns whether a known plug-in has this setting. Also records a problem if its engine was not selected. */
    private boolean isPluginSetting(String name, Setting setting) {
        Matcher parts = PLUGIN_SETTING.matcher(name);
        if (!parts.matches()) {
            return false;
        }
        String section = parts.group(2);
        boolean isKnown = BUILT_IN_SECTIONS.contains(section)
                ? name.matches(PERMISSION)
                        || (name.matches(NO_PERMISSION) && setting.text().isBlank())
                        || NODE_SETTINGS.stream().anyMatch(one -> one.name().equals(name))
                : thirdPartySections().anyMatch(other -> name.startsWith(parts.group(1) + other + "."));
        // The user has configured an engine without selecting it. Refuse that, as the default engine may not persist.
        if (isKnown
                && !settings.containsKey("storage.engine")
                && section.matches("storage\\.(?!(memory|" + engine + ")$).*")) {
            problems.add(new PluginConfig("", settings).describe(name) + " has no effect, because storage.engine = "
                    + engine + " (default); set storage.engine = " + section.substring("storage.".length()));
        }
        return isKnown;
    }

    /** Returns the sections of the plug-ins on the class path that are not part of this library. */
    private static Stream<String> thirdPartySections() {
        return Stream.concat(
                        Plugins.load(StorageProvider.class).map(one -> "storage." + one.name()),
                        Plugins.load(TransportProvider.class).map(one -> "transport." + one.name()))
                .filter(section -> !BUILT_IN_SECTIONS.contains(section));
    }

    /** Reads a configuration. The default of {@code cache.bytes} is a quarter of {@code heapBytes}. */
    public static LoadedConfig read(DynamoConfig config, long heapBytes) {
        return new SettingsReader(config, heapBytes).read();
    }

    /** Reads a configuration for a heap of a fixed size, so that a simulation runs alike in every JVM. */
    public static LoadedConfig read(DynamoConfig config) {
        return read(config, FIXED_HEAP_BYTES);
    }

    private LoadedConfig read() {
        ClusterReader clusterReader = new ClusterReader(config);
        PluginSelection storage = selectPlugin("storage.engine", engine);
        PluginSelection transport = selectPlugin("transport.type", defaultTransport(settings));
        String nodeId = clusterReader.nodeId();
        Cluster cluster = clusterReader.cluster(nodeId, listenAddress(transport.name()));
        StoresReader stores = new StoresReader(config);
        NodeSettings node = new NodeSettings(
                nodeId,
                cluster,
                limits(),
                requests(),
                new Detector(config.duration("failure-detector.suspect-after"), PROBE_BACKOFF_MAX),
                new AntiEntropy(
                        config.optional("anti-entropy.interval", config::duration),
                        EXCHANGES_MAX,
                        config.bytes("anti-entropy.rate"),
                        config.optional("tombstones.purge-interval", config::duration),
                        config.optional("advanced.version-vector.prune-threshold", config::number)),
                stores.storeDefaults(),
                stores.stores(),
                StoreLookup.of(given),
                config.flag("storage.accept-snapshot"));
        problems.addAll(config.problems());
        return new LoadedConfig(node, storage, transport, clusterReader.seedTimeout(), problems);
    }

    /** Returns the transport of a node without {@code transport.type}: gRPC if it has seeds or a gRPC setting. */
    public static String defaultTransport(Map<String, Setting> settings) {
        return settings.keySet().stream().anyMatch(name -> name.matches(SELECTS_GRPC)) ? "grpc" : "in-process";
    }

    /** Returns the error message for a top-level entry of a file that is not the object {@code dynamo}. */
    private static String describeTopLevelKey(String key, Setting setting) {
        String given = key + " = " + setting.text() + " (" + setting.origin() + ")";
        List<String> known = new ArrayList<>(List.of("dynamo"));
        NODE_SETTINGS.forEach(
                one -> known.add(one.name().substring(0, one.name().indexOf('.'))));
        String nearest = ConfigUnits.nearest(key, known);
        return key.equals("dynamo")
                ? given + "; allowed: dynamo { ... }"
                : given + ": unknown key, as everything belongs under dynamo; nearest known: "
                        + (nearest.equals("dynamo") ? nearest : "dynamo." + nearest);
    }

    /** Formats a setting that has a default with its value and origin, for an error message. */
    public static String describeSetting(DynamoConfig config, String name) {
        return new SettingsReader(config, FIXED_HEAP_BYTES).config.describe(name);
    }

    private PluginSelection selectPlugin(String selector, String defaultName) {
        String name = config.given(selector).orElse(defaultName);
        String section = selector.substring(0, selector.indexOf('.') + 1) + name;
        String chosenBy =
                settings.containsKey(selector) ? config.describe(selector) : selector + " = " + name + " (default)";
        PluginConfig own = PluginConfig.select(section, pluginSettings, chosenBy);
        return new PluginSelection(name, given.lookup().map(own::useLookup).orElse(own), chosenBy);
    }

    /** Returns the listening address of the transport. The transport itself reports wrong values. */
    private Address listenAddress(String transport) {
        Setting host = settings.get("transport." + transport + ".host");
        Setting port = settings.get("transport." + transport + ".port");
        return new Address(
                host == null || host.text().isBlank() ? "127.0.0.1" : host.text(),
                port == null
                        ? 0
                        : Addresses.parse("host:" + port.text())
                                .map(Address::port)
                                .orElse(0));
    }

    private Limits limits() {
        long value = config.bytes("limits.value");
        long entireRecord = config.bytes("limits.siblings-bytes");
        int warn = config.number("advanced.limits.siblings-warn");
        int max = config.number("limits.siblings-max");
        checkAtMost(config, "limits.value", "limits.siblings-bytes", config::bytes);
        if (settings.containsKey("advanced.limits.siblings-warn")) {
            checkAtMost(config, "advanced.limits.siblings-warn", "limits.siblings-max", config::number);
        }
        return new Limits(
                Math.toIntExact(config.bytes("limits.key")),
                Math.toIntExact(value),
                Math.toIntExact(entireRecord),
                Math.min(warn, max),
                max,
                config.number("limits.in-flight"),
                config.number("limits.lane-queue"),
                config.optional("cache.bytes", config::bytes).orElse(heapBytes / 4),
                hints(),
                config.duration("background.p99-max"),
                config.bytes("advanced.background.bytes"));
    }

    private Hints hints() {
        // The default is smaller for the memory engine, where hints take space from records and are lost at a restart.
        boolean isInMemory = engine.equals("memory");
        long bytes = config.optional("hints.bytes", config::bytes)
                .orElse(isInMemory ? HINT_BYTES_IN_MEMORY : HINT_BYTES_ON_DISK);
        // Hints expire only if anti-entropy is on, because nothing else would bring the record to its replica.
        Optional<Duration> age = config.optional("anti-entropy.interval", config::duration)
                .flatMap(every -> config.optional("hints.max-age", config::duration));
        return new Hints(bytes, config.bytes("hints.rate"), age);
    }

    private Requests requests() {
        Duration retention = config.duration("write-id.retention");
        Duration min = config.duration("advanced.read.hedge.min");
        Duration max = config.duration("advanced.read.hedge.max");
        checkAtMost(config, "advanced.read.hedge.min", "advanced.read.hedge.max", config::duration);
        return new Requests(
                retention,
                config.duration("session.lifetime"),
                config.duration("clock.skew-max"),
                min,
                max,
                Double.parseDouble(config.text("advanced.read.repair-sample")),
                config.duration("message.lifetime"));
    }

    static <T extends Comparable<T>> void checkAtMost(
            PluginConfig config, String low, String high, Function<String, T> reader) {
        if (reader.apply(low).compareTo(reader.apply(high)) > 0) {
            config.refuse(low, "at most " + config.describe(high));
        }
    }
}

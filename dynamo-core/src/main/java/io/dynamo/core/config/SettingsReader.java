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
import io.dynamo.spi.Address;
import io.dynamo.spi.ConfigUnits;
import io.dynamo.spi.PluginConfig;
import io.dynamo.spi.SettingDeclaration;
import io.dynamo.spi.StorageProvider;
import io.dynamo.spi.TransportProvider;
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

/** Converts flat settings to typed ones, and collects all problems. */
public final class SettingsReader {

    private static final long HINTS_IN_MEMORY = 64 << 20;
    private static final long HINTS_ON_DISK = 1 << 30;
    private static final long FIXED_HEAP_BYTES = 256L << 20;

    /** Splits the name of a plug-in's setting into tier, section and key. */
    private static final Pattern OF_A_PLUGIN = Pattern.compile("(advanced\\.|)((?:storage|transport)\\.[^.]+)(\\..+)");

    /** The name in a certificate may contain dots, and its stores may be a list. */
    private static final String PERMISSION = "transport\\.grpc\\.access\\..+\\.(read|write|admin)(\\.\\d+)?";

    /** With an empty value, the section or a client's name turns access control on, and grants nothing. */
    private static final String NO_PERMISSION = "transport\\.grpc\\.access(\\.[^.]+|\\.\"[^\"]+\")?";

    private static final String SELECTS_GRPC = "cluster\\.seeds\\.\\d+|(advanced\\.)?transport\\.grpc\\..+";

    private static final List<String> BUILT_IN =
            List.of("storage.memory", "storage.rocksdb", "transport.in-process", "transport.grpc");

    private static final List<SettingDeclaration> OF_A_NODE = SettingDeclaration.builtIn().stream()
            .filter(one -> !one.name().matches("(client|http-session)\\..*"))
            .toList();

    private final PluginConfig config;
    private final List<String> problems = new ArrayList<>();
    private final Map<String, Setting> settings;
    private final Map<String, Setting> ofPlugins = new LinkedHashMap<>();
    private final String engine;
    private final long heapBytes;

    private SettingsReader(DynamoConfig given, long heapBytes) {
        this.settings = given.settings();
        this.engine = given.storageEngine();
        this.heapBytes = heapBytes;
        Map<String, Setting> own = new LinkedHashMap<>();
        settings.forEach((name, setting) -> {
            if (name.startsWith(ConfigFiles.BESIDE)) {
                problems.add(beside(name.substring(ConfigFiles.BESIDE.length()), setting));
            } else if (name.matches("seeds?")) {
                problems.add(new PluginConfig("", settings).describe(name)
                        + ": unknown key; nearest known: cluster.seeds for a member, client.seeds for a client");
            } else {
                (isOfAPlugin(name, setting) ? ofPlugins : own).put(name, setting);
            }
        });
        this.config = new PluginConfig("", own);
        OF_A_NODE.forEach(config::declare);
        // Makes the sections of other plug-ins candidates for the nearest known name.
        own.keySet().stream()
                .map(OF_A_PLUGIN::matcher)
                .filter(Matcher::matches)
                .forEach(name ->
                        otherPlugins().forEach(section -> config.text(name.group(1) + section + name.group(3), "")));
    }

    /** Returns whether a known plug-in has this setting. The plug-in checks the value if it is selected. */
    private boolean isOfAPlugin(String name, Setting setting) {
        Matcher parts = OF_A_PLUGIN.matcher(name);
        if (!parts.matches()) {
            return false;
        }
        String section = parts.group(2);
        boolean isKnown = BUILT_IN.contains(section)
                ? name.matches(PERMISSION)
                        || (name.matches(NO_PERMISSION) && setting.text().isBlank())
                        || OF_A_NODE.stream().anyMatch(one -> one.name().equals(name))
                : otherPlugins().anyMatch(other -> name.startsWith(parts.group(1) + other + "."));
        // The data would go to the default engine, which may not be persistent.
        if (isKnown
                && !settings.containsKey("storage.engine")
                && section.matches("storage\\.(?!(memory|" + engine + ")$).*")) {
            problems.add(new PluginConfig("", settings).describe(name) + " has no effect, because storage.engine = "
                    + engine + " (default); set storage.engine = " + section.substring("storage.".length()));
        }
        return isKnown;
    }

    /** Returns the sections of the plug-ins on the class path that are not part of this library. */
    private static Stream<String> otherPlugins() {
        return Stream.concat(
                        Plugins.load(StorageProvider.class).map(one -> "storage." + one.name()),
                        Plugins.load(TransportProvider.class).map(one -> "transport." + one.name()))
                .filter(section -> !BUILT_IN.contains(section));
    }

    /**
     * Reads a configuration.
     *
     * @param heapBytes the node's share of the heap, which the default of {@code cache.bytes} follows
     */
    public static LoadedConfig read(DynamoConfig config, long heapBytes) {
        return new SettingsReader(config, heapBytes).read();
    }

    /** Reads a configuration for a heap of a fixed size, so that a simulation runs alike in every JVM. */
    public static LoadedConfig read(DynamoConfig config) {
        return read(config, FIXED_HEAP_BYTES);
    }

    private LoadedConfig read() {
        ClusterReader clusterReader = new ClusterReader(config);
        PluginSelection storage = plugin("storage.engine", engine);
        PluginSelection transport = plugin("transport.type", defaultTransport(settings));
        String nodeId = clusterReader.nodeId();
        Cluster cluster = clusterReader.cluster(nodeId, listening(transport.name()));
        StoresReader stores = new StoresReader(config);
        NodeSettings node = new NodeSettings(
                nodeId,
                cluster,
                limits(),
                requests(),
                new Detector(
                        config.duration("failure-detector.suspect-after"),
                        config.duration("advanced.failure-detector.probe-backoff-max")),
                new AntiEntropy(
                        config.optional("anti-entropy.interval", config::duration),
                        config.number("advanced.anti-entropy.objects"),
                        config.number("advanced.anti-entropy.exchanges"),
                        config.bytes("anti-entropy.rate"),
                        config.optional("tombstones.purge-interval", config::duration),
                        config.optional("advanced.version-vector.prune-threshold", config::number)),
                stores.storeDefaults(),
                stores.stores(),
                config.flag("storage.accept-snapshot"));
        problems.addAll(config.problems());
        return new LoadedConfig(node, storage, transport, clusterReader.seedTimeout(), problems);
    }

    /** Returns the transport of a node without {@code transport.type}: gRPC if it has seeds or a gRPC setting. */
    public static String defaultTransport(Map<String, Setting> settings) {
        return settings.keySet().stream().anyMatch(name -> name.matches(SELECTS_GRPC)) ? "grpc" : "in-process";
    }

    /** Describes a top-level key other than {@code dynamo}. */
    private static String beside(String key, Setting setting) {
        String given = key + " = " + setting.text() + " (" + setting.origin() + ")";
        List<String> known = new ArrayList<>(List.of("dynamo"));
        OF_A_NODE.forEach(one -> known.add(one.name().substring(0, one.name().indexOf('.'))));
        String nearest = ConfigUnits.nearest(key, known);
        return key.equals("dynamo")
                ? given + "; allowed: dynamo { ... }"
                : given + ": unknown key, as everything belongs under dynamo; nearest known: "
                        + (nearest.equals("dynamo") ? nearest : "dynamo." + nearest);
    }

    /**
     * Returns a setting with value and origin, as problems show it.
     *
     * @param name the name of a setting that has a default value
     */
    public static String shown(DynamoConfig config, String name) {
        return new SettingsReader(config, FIXED_HEAP_BYTES).config.describe(name);
    }

    private PluginSelection plugin(String choice, String defaultName) {
        String name = config.given(choice).orElse(defaultName);
        String section = choice.substring(0, choice.indexOf('.') + 1) + name;
        String chosenBy = settings.containsKey(choice) ? config.describe(choice) : choice + " = " + name + " (default)";
        return new PluginSelection(name, PluginConfig.select(section, ofPlugins, chosenBy), chosenBy);
    }

    /** Returns the listening address of the transport. The transport itself reports wrong values. */
    private Address listening(String transport) {
        Setting host = settings.get("transport." + transport + ".host");
        Setting port = settings.get("transport." + transport + ".port");
        return new Address(
                host == null || host.text().isBlank() ? "127.0.0.1" : host.text(),
                port == null ? 0 : ClusterReader.port(port.text()).orElse(0));
    }

    private Limits limits() {
        long value = config.bytes("limits.value");
        long entireRecord = config.bytes("limits.record");
        int warn = config.number("advanced.limits.siblings-warn");
        int max = config.number("limits.siblings-max");
        inOrder(config, "limits.value", "limits.record", config::bytes);
        if (settings.containsKey("advanced.limits.siblings-warn")) {
            inOrder(config, "advanced.limits.siblings-warn", "limits.siblings-max", config::number);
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
        // A memory engine loses its hints at a restart, and they share its space with the records.
        boolean isInMemory = engine.equals("memory");
        long bytes = config.optional("hints.bytes", config::bytes).orElse(isInMemory ? HINTS_IN_MEMORY : HINTS_ON_DISK);
        // Without anti-entropy, nothing else would bring the record to the missing replica.
        Optional<Duration> age = config.optional("anti-entropy.interval", config::duration)
                .flatMap(every -> config.optional("hints.max-age", config::duration));
        return new Hints(bytes, config.bytes("hints.rate"), age);
    }

    private Requests requests() {
        Duration window = config.duration("write-id.retention");
        Duration min = config.duration("advanced.read.hedge.min");
        Duration max = config.duration("advanced.read.hedge.max");
        inOrder(config, "advanced.read.hedge.min", "advanced.read.hedge.max", config::duration);
        return new Requests(
                window,
                config.duration("session.lifetime"),
                config.duration("clock.skew-max"),
                min,
                max,
                Double.parseDouble(config.text("advanced.read.repair-sample")),
                config.duration("message.lifetime"));
    }

    static <T extends Comparable<T>> void inOrder(
            PluginConfig config, String low, String high, Function<String, T> reader) {
        if (reader.apply(low).compareTo(reader.apply(high)) > 0) {
            config.refuse(low, "at most " + config.describe(high));
        }
    }
}

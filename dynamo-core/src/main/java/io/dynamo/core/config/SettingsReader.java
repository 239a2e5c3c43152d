package io.dynamo.core.config;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoConfig.Setting;
import io.dynamo.core.config.NodeSettings.AntiEntropy;
import io.dynamo.core.config.NodeSettings.Cluster;
import io.dynamo.core.config.NodeSettings.Detector;
import io.dynamo.core.config.NodeSettings.Hints;
import io.dynamo.core.config.NodeSettings.Limits;
import io.dynamo.core.config.NodeSettings.Requests;
import io.dynamo.spi.Address;
import io.dynamo.spi.PluginConfig;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** Converts flat settings to typed ones, and collects all problems. */
public final class SettingsReader {

    private static final long HINTS_IN_MEMORY = 64 << 20;
    private static final long HINTS_ON_DISK = 1 << 30;
    private static final long FIXED_HEAP_BYTES = 256L << 20;

    private final RawSettings raw;
    private final Map<String, Setting> settings;
    private final long heapBytes;

    private SettingsReader(Map<String, Setting> settings, long heapBytes) {
        this.settings = settings;
        this.heapBytes = heapBytes;
        this.raw = new RawSettings(settings);
    }

    /**
     * Reads a configuration.
     *
     * @param heapBytes the node's share of the heap, which the default of {@code cache.bytes} follows
     */
    public static LoadedConfig read(DynamoConfig config, long heapBytes) {
        return new SettingsReader(config.settings(), heapBytes).read();
    }

    /** Reads a configuration for a heap of a fixed size, so that a simulation runs alike in every JVM. */
    public static LoadedConfig read(DynamoConfig config) {
        return read(config.settings());
    }

    /**
     * Reads flat settings.
     *
     * @param settings the settings by dotted name without the leading {@code dynamo.}
     */
    public static LoadedConfig read(Map<String, Setting> settings) {
        return new SettingsReader(settings, FIXED_HEAP_BYTES).read();
    }

    private LoadedConfig read() {
        unknown();
        PluginSelection storage = plugin(Schema.STORAGE_ENGINE, Schema.STORAGE_ENGINE.defaultValue());
        PluginSelection transport =
                plugin(Schema.TRANSPORT_TYPE, raw.indexes(Schema.SEEDS).isEmpty() ? "in-process" : "grpc");
        ClusterReader clusterReader = new ClusterReader(raw);
        String nodeId = clusterReader.nodeId();
        Cluster cluster = clusterReader.cluster(nodeId, listening(transport.name()));
        StoresReader stores = new StoresReader(raw);
        NodeSettings node = new NodeSettings(
                nodeId,
                cluster,
                limits(),
                requests(),
                new Detector(raw.read(Schema.SUSPECT_AFTER), raw.read(Schema.PROBE_BACKOFF_MAX)),
                new AntiEntropy(
                        raw.read(Schema.ANTI_ENTROPY_INTERVAL),
                        raw.read(Schema.ANTI_ENTROPY_OBJECTS),
                        raw.read(Schema.ANTI_ENTROPY_EXCHANGES),
                        raw.read(Schema.ANTI_ENTROPY_RATE),
                        raw.read(Schema.PURGE_INTERVAL),
                        raw.read(Schema.PRUNE_THRESHOLD)),
                stores.storeDefaults(),
                stores.stores(),
                stores.profiles());
        return new LoadedConfig(node, storage, transport, raw.problems());
    }

    private void unknown() {
        settings.forEach((name, setting) -> {
            if (name.startsWith(UnknownKeys.BESIDE)) {
                beside(name.substring(UnknownKeys.BESIDE.length()), setting);
            } else if (!UnknownKeys.isKnown(name)) {
                raw.problem(raw.show(name) + ": unknown key; nearest known: " + UnknownKeys.nearest(name));
            }
        });
    }

    private void beside(String key, Setting setting) {
        String shown = key + " = " + setting.text() + " (" + setting.origin() + ")";
        raw.problem(
                key.equals("dynamo")
                        ? shown + "; allowed: dynamo { ... }"
                        : shown + ": unknown key, as everything belongs under dynamo; nearest known: "
                                + UnknownKeys.nearestBeside(key));
    }

    /**
     * Returns a setting with value and origin, as problems show it.
     *
     * @param name the name of a setting that has a default value
     */
    public static String shown(DynamoConfig config, String name) {
        SettingDefinition<?> setting = Schema.ALL.stream()
                .filter(one -> one.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(name));
        return new RawSettings(config.settings()).show(name, setting.defaultValue());
    }

    private PluginSelection plugin(SettingDefinition<String> choice, String defaultName) {
        String name = raw.find(choice).orElse(defaultName);
        String section = choice.name().substring(0, choice.name().indexOf('.'));
        String prefix = section + "." + name;
        Map<String, Setting> own = new LinkedHashMap<>();
        settings.forEach((key, setting) -> {
            if (key.startsWith(prefix + ".")) {
                own.put(key.substring(prefix.length() + 1), setting);
            }
        });
        String chosenBy = raw.show(choice.name(), name);
        return new PluginSelection(name, new PluginConfig(prefix, own, chosenBy), chosenBy);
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
        long value = raw.read(Schema.LIMIT_VALUE);
        long entireRecord = raw.read(Schema.LIMIT_RECORD);
        int warn = raw.read(Schema.SIBLINGS_WARN);
        int max = raw.read(Schema.SIBLINGS_MAX);
        inOrder(Schema.LIMIT_VALUE, value, Schema.LIMIT_RECORD, entireRecord);
        inOrder(Schema.SIBLINGS_WARN, warn, Schema.SIBLINGS_MAX, max);
        return new Limits(
                Math.toIntExact(raw.read(Schema.LIMIT_KEY)),
                Math.toIntExact(value),
                Math.toIntExact(entireRecord),
                warn,
                max,
                Math.toIntExact(raw.read(Schema.LIMIT_CONTEXT)),
                raw.read(Schema.IN_FLIGHT),
                raw.read(Schema.LANE_QUEUE),
                raw.find(Schema.CACHE_BYTES).orElse(heapBytes / 4),
                hints(),
                raw.read(Schema.BACKGROUND_P99_MAX),
                raw.read(Schema.BACKGROUND_BYTES));
    }

    private Hints hints() {
        // A memory engine loses its hints at a restart, and they share its space with the records.
        boolean isInMemory = raw.read(Schema.STORAGE_ENGINE).equals(Schema.STORAGE_ENGINE.defaultValue());
        long bytes = raw.find(Schema.HINTS_BYTES).orElse(isInMemory ? HINTS_IN_MEMORY : HINTS_ON_DISK);
        // Without anti-entropy, nothing else would bring the record to the missing replica.
        Optional<Duration> age = raw.read(Schema.ANTI_ENTROPY_INTERVAL).flatMap(every -> raw.read(Schema.HINTS_AGE));
        return new Hints(bytes, raw.read(Schema.HINTS_RATE), age);
    }

    private Requests requests() {
        Duration window = raw.read(Schema.WRITE_ID_RETENTION);
        Duration min = raw.read(Schema.HEDGE_MIN);
        Duration max = raw.read(Schema.HEDGE_MAX);
        inOrder(Schema.REQUEST_TIMEOUT, raw.read(Schema.REQUEST_TIMEOUT), Schema.WRITE_ID_RETENTION, window);
        inOrder(Schema.HEDGE_MIN, min, Schema.HEDGE_MAX, max);
        return new Requests(
                window,
                raw.read(Schema.SESSION_LIFETIME),
                raw.read(Schema.CLOCK_SKEW_MAX),
                min,
                max,
                raw.read(Schema.REPAIR_SAMPLE),
                raw.read(Schema.MESSAGE_LIFETIME));
    }

    private <T extends Comparable<T>> void inOrder(
            SettingDefinition<T> lowSetting, T low, SettingDefinition<T> highSetting, T high) {
        if (low.compareTo(high) > 0) {
            raw.problem(raw.show(lowSetting.name(), lowSetting.defaultValue()) + "; allowed: at most "
                    + raw.show(highSetting.name(), highSetting.defaultValue()));
        }
    }
}

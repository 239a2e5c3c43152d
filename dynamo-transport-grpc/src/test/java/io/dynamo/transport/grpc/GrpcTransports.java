package io.dynamo.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.DynamoConfig.Setting;
import io.dynamo.spi.PluginConfig;
import io.dynamo.spi.TransportProvider.Identity;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Stream;

/** Creates transports for tests from settings as text. */
final class GrpcTransports {

    private GrpcTransports() {}

    static GrpcTransport open(String cluster, String node, String... keysAndValues) {
        return new GrpcTransport(settings(keysAndValues), new Identity(cluster, node));
    }

    /** Returns settings with a free port, unless they name a port. */
    static GrpcSettings settings(String... keysAndValues) {
        // Frames that wait for a connection are dropped after this time, and a cold JVM connects slowly.
        PluginConfig config = config(Stream.concat(Stream.of("connect-timeout", "10s"), Stream.of(keysAndValues))
                .toArray(String[]::new));
        GrpcSettings settings = GrpcSettings.read(config);
        assertThat(config.problems()).isEmpty();
        return settings;
    }

    static PluginConfig config(String... keysAndValues) {
        Map<String, Setting> settings = new LinkedHashMap<>();
        settings.put("port", new Setting("0", "test"));
        for (int i = 0; i < keysAndValues.length; i += 2) {
            settings.put(keysAndValues[i], new Setting(keysAndValues[i + 1], "test"));
        }
        return new PluginConfig("transport.grpc", settings);
    }
}

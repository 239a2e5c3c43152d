package io.dynamo.examples.dashboard;

import io.dynamo.api.Plugins;
import io.dynamo.examples.dashboard.control.ClusterFaults;
import io.dynamo.examples.dashboard.control.Regions;
import io.dynamo.spi.PluginConfig;
import io.dynamo.spi.Transport;
import io.dynamo.spi.TransportProvider;
import java.util.Optional;

/**
 * Creates transports whose links can fail; selected by {@code transport.type = faulty}. {@code transport.faulty.inner}
 * names the wrapped transport, whose settings go beside it.
 */
public final class FaultyTransportProvider implements TransportProvider {

    /** The name in the configuration. */
    static final String NAME = "faulty";

    /** The inner transport that does not leave the process. */
    static final String MEMORY = "memory";

    /** For {@link java.util.ServiceLoader}. */
    public FaultyTransportProvider() {}

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public Transport create(PluginConfig config, Identity identity) {
        String inner = config.text("inner", MEMORY);
        Optional<ClusterFaults> known = ClusterFaults.find(config.text("faults", null));
        if (known.isEmpty()) {
            config.refuse("faults", "the name of the faults of a cluster in this process");
        }
        ClusterFaults faults = known.orElseGet(ClusterFaults::new);
        Regions regions = config.flag("regions", false) ? Regions.TWO : Regions.NONE;
        return new FaultyTransport(inner(inner, config, identity, faults), identity.node(), faults, regions);
    }

    private static Transport inner(String name, PluginConfig config, Identity identity, ClusterFaults faults) {
        if (name.equals(MEMORY)) {
            return new MemoryTransport(faults.name(), config.number("port", 0, 65_535, 0));
        }
        return Plugins.load(TransportProvider.class)
                .filter(provider -> provider.name().equals(name) && !name.equals(NAME))
                .findFirst()
                .map(provider -> provider.create(config, identity))
                .orElseGet(() -> {
                    config.refuse("inner", MEMORY + ", or the name of another transport");
                    return new MemoryTransport(faults.name(), 0);
                });
    }
}

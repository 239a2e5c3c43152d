package io.dynamo.core.config;

import io.dynamo.core.config.NodeSettings.Cluster;
import io.dynamo.core.config.NodeSettings.Member;
import io.dynamo.internal.Addresses;
import io.dynamo.internal.ForeignText;
import io.dynamo.spi.Address;
import io.dynamo.spi.PluginConfig;
import io.dynamo.spi.internal.ConfigUnits;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Reads the node's id and address, and the settings of its cluster. */
final class ClusterReader {

    private static final String SEEDS = "cluster.seeds.";
    private static final Duration SEED_TIMEOUT = Duration.ofHours(1);
    /** Forming a new cluster takes up to 7 s even if all seeds are running (ADR 0043). */
    private static final Duration SEED_TIMEOUT_MIN = Duration.ofSeconds(10);

    private final PluginConfig config;

    ClusterReader(PluginConfig config) {
        this.config = config;
    }

    /** Reads the cluster settings. The node's address is {@code node.address}, or else the listening address. */
    Cluster cluster(String nodeId, Address listening) {
        String name = config.text("cluster.name");
        String secret = config.given("cluster.secret").orElse(Cluster.derivedSecret(name));
        Address address = config.given("node.address")
                .flatMap(text -> parseAddress("node.address", text))
                .orElse(listening);
        Member self = new Member(nodeId, address, config.number("node.weight"), zone());
        List<Address> seeds = seedKeys().stream()
                .flatMap(key -> parseAddress(key, config.text(key)).stream())
                .toList();
        int partitions = config.number("cluster.partitions");
        if (partitions < seeds.size()) {
            config.refuse("cluster.partitions", "at least " + seeds.size() + ", the number of seeds");
        }
        return new Cluster(name, secret, partitions, self, config.duration("cluster.ready-timeout"), seeds);
    }

    /** Returns how long a node without data waits to join or bootstrap a cluster. */
    Duration seedTimeout() {
        Duration timeout =
                config.given("cluster.ready-timeout").map(ConfigUnits::duration).orElse(SEED_TIMEOUT);
        return timeout.compareTo(SEED_TIMEOUT_MIN) < 0 ? SEED_TIMEOUT_MIN : timeout;
    }

    /** Returns the keys of the seeds in numeric order, so that overriding a seed does not move it to the end. */
    private List<String> seedKeys() {
        return config.keys().stream()
                .filter(key ->
                        key.startsWith(SEEDS) && key.substring(SEEDS.length()).matches("\\d{1,4}"))
                .sorted(Comparator.comparingInt(key -> Integer.parseInt(key.substring(SEEDS.length()))))
                .toList();
    }

    private Optional<Address> parseAddress(String setting, String text) {
        Optional<Address> address = Addresses.parse(text);
        if (address.isEmpty()) {
            config.refuse(setting, setting.startsWith(SEEDS) ? "HOST:PORT, several separated by commas" : "HOST:PORT");
        }
        return address;
    }

    /** Reads the zone. Other nodes would refuse the messages of a node whose zone has invisible characters. */
    private String zone() {
        String zone = config.text("node.zone");
        if (!ForeignText.sanitize(zone).equals(zone)) {
            config.refuse("node.zone", "visible characters only");
        }
        return zone;
    }

    /** Returns the configured id. The default is the host name, or a fixed id for a node without seeds. */
    String nodeId() {
        if (config.keys().contains("node.id") || seedKeys().isEmpty()) {
            return config.given("node.id").orElse(NodeSettings.SINGLE_NODE_ID);
        }
        Optional<String> id = HostName.asId();
        if (id.isEmpty()) {
            config.refuse(
                    "node.id",
                    "an id that no member of the cluster has, because "
                            + config.describe(seedKeys().get(0)));
        }
        return id.orElse(NodeSettings.SINGLE_NODE_ID);
    }
}

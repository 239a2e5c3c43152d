package io.dynamo.core.config;

import io.dynamo.core.config.NodeSettings.Cluster;
import io.dynamo.core.config.NodeSettings.Member;
import io.dynamo.spi.Address;
import java.util.List;
import java.util.Optional;

/** Reads the node's id and address, and the settings of its cluster. */
final class ClusterReader {

    private static final String SINGLE_NODE = "a";
    private static final int PORT_MAX = 65_535;

    private final RawSettings raw;

    ClusterReader(RawSettings raw) {
        this.raw = raw;
    }

    /** Takes the listening address of the transport, which is the node's unless {@code node.address} is set. */
    Cluster cluster(String nodeId, Address listening) {
        String name = raw.read(Schema.CLUSTER_NAME);
        String secret = raw.find(Schema.CLUSTER_SECRET).orElse(Cluster.derivedSecret(name));
        Address address = raw.find(Schema.NODE_ADDRESS)
                .flatMap(text -> address(Schema.NODE_ADDRESS.name(), text))
                .orElse(listening);
        Member self = new Member(nodeId, address, raw.read(Schema.NODE_WEIGHT), raw.read(Schema.NODE_ZONE));
        List<Address> seeds = raw.indexes(Schema.SEEDS).stream()
                .flatMap(place -> address(
                        Schema.SEED.at(place), raw.find(Schema.SEED, place).orElse(""))
                        .stream())
                .toList();
        int partitions = raw.read(Schema.PARTITIONS);
        if (partitions < seeds.size()) {
            raw.problem(raw.show(Schema.PARTITIONS.name(), partitions) + "; allowed: at least " + seeds.size()
                    + ", the number of seeds");
        }
        return new Cluster(name, secret, partitions, self, raw.read(Schema.READY_TIMEOUT), seeds);
    }

    private Optional<Address> address(String setting, String text) {
        int colon = text.lastIndexOf(':');
        Optional<Integer> port = port(text.substring(colon + 1)).filter(number -> colon > 0);
        if (port.isEmpty()) {
            raw.refuse(setting, "HOST:PORT");
        }
        return port.map(number -> new Address(text.substring(0, colon), number));
    }

    static Optional<Integer> port(String text) {
        return Optional.of(text)
                .filter(digits -> digits.matches("\\d{1,5}"))
                .map(Integer::parseInt)
                .filter(number -> number <= PORT_MAX);
    }

    String nodeId() {
        if (raw.has(Schema.NODE_ID.name()) || raw.indexes(Schema.SEEDS).isEmpty()) {
            return raw.find(Schema.NODE_ID).orElse(SINGLE_NODE);
        }
        Optional<String> id = HostName.asId();
        if (id.isEmpty()) {
            raw.missing(Schema.NODE_ID.name(), Schema.SEEDS, "an id that no member of the cluster has");
        }
        return id.orElse(SINGLE_NODE);
    }
}

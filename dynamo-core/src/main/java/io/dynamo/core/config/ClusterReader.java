package io.dynamo.core.config;

import io.dynamo.core.config.NodeSettings.Cluster;
import io.dynamo.core.config.NodeSettings.Member;
import io.dynamo.spi.Address;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads the node id and the members of the cluster. */
final class ClusterReader {

    private static final String SINGLE_NODE = "a";
    private static final String LOOPBACK = "127.0.0.1";

    private final RawSettings raw;
    private final Optional<Address> listening;

    /** Takes the listening address of the transport, which is the address of a node without other members. */
    ClusterReader(RawSettings raw, Optional<Address> listening) {
        this.raw = raw;
        this.listening = listening;
    }

    Cluster cluster(String nodeId) {
        String name = raw.read(Schema.CLUSTER_NAME);
        String secret = raw.find(Schema.CLUSTER_SECRET).orElse(Cluster.derivedSecret(name));
        List<Member> members = members(nodeId);
        int partitions = raw.read(Schema.PARTITIONS);
        if (partitions < members.size()) {
            raw.problem(raw.show(Schema.PARTITIONS.name(), partitions) + "; allowed: at least " + members.size()
                    + ", the number of members");
        }
        return new Cluster(name, secret, partitions, members, raw.read(Schema.READY_TIMEOUT), seeds());
    }

    private List<Address> seeds() {
        List<Address> seeds = new ArrayList<>();
        for (String place : raw.indexes(Schema.SEEDS)) {
            String seed = raw.find(Schema.SEED, place).orElse("");
            int colon = seed.lastIndexOf(':');
            String port = seed.substring(colon + 1);
            if (colon < 1 || !port.matches("\\d{1,5}") || Integer.parseInt(port) > 65_535) {
                raw.refuse(Schema.SEED.at(place), "HOST:PORT of a member");
            } else {
                seeds.add(new Address(seed.substring(0, colon), Integer.parseInt(port)));
            }
        }
        if (!seeds.isEmpty() && !places().isEmpty()) {
            raw.refuse(Schema.SEED.at(raw.indexes(Schema.SEEDS).get(0)), "either seeds or " + Schema.MEMBERS);
        }
        return List.copyOf(seeds);
    }

    String nodeId() {
        Optional<String> id = raw.find(Schema.NODE_ID);
        List<String> members = places().stream()
                .flatMap(place -> raw.find(Schema.MEMBER_ID, place).stream())
                .toList();
        boolean single = places().isEmpty();
        boolean refusedAlready = id.isEmpty() && raw.has(Schema.NODE_ID.name());
        String allowed = "one of the members " + String.join(", ", members);
        if (single
                && !refusedAlready
                && id.isEmpty()
                && !raw.indexes(Schema.SEEDS).isEmpty()) {
            id = HostName.asId();
            if (id.isEmpty()) {
                raw.missing(Schema.NODE_ID.name(), Schema.SEEDS, "an id that no member of the cluster has");
            }
        } else if (!single && !refusedAlready && id.isEmpty()) {
            raw.missing(Schema.NODE_ID.name(), Schema.MEMBERS, allowed);
        } else if (!single && !refusedAlready && !members.contains(id.get())) {
            raw.refuse(Schema.NODE_ID.name(), allowed);
        }
        return id.orElse(single || members.isEmpty() ? SINGLE_NODE : members.get(0));
    }

    private List<Member> members(String nodeId) {
        List<String> places = places();
        if (places.isEmpty()) {
            return List.of(new Member(
                    nodeId,
                    listening.orElse(new Address(LOOPBACK, 0)),
                    raw.read(Schema.NODE_WEIGHT),
                    raw.read(Schema.NODE_ZONE)));
        }
        for (SettingDefinition<?> alone : List.of(Schema.NODE_WEIGHT, Schema.NODE_ZONE)) {
            if (raw.has(alone.name())) {
                raw.refuse(alone.name(), "only without " + Schema.MEMBERS + ", which sets it for each member");
            }
        }
        List<Member> members = new ArrayList<>();
        for (String place : places) {
            members.add(member(place, places.size() > 1));
        }
        refuseDuplicates(places, members);
        return List.copyOf(members);
    }

    private Member member(String place, boolean several) {
        String idName = Schema.MEMBER_ID.at(place);
        Optional<String> id = raw.find(Schema.MEMBER_ID, place);
        if (!raw.has(idName)) {
            raw.refuse(idName, Schema.MEMBER_ID.type().allowed());
        }
        String portName = Schema.MEMBER_PORT.at(place);
        Optional<Integer> port = raw.find(Schema.MEMBER_PORT, place);
        if (several && !raw.has(portName)) {
            raw.refuse(portName, Schema.MEMBER_PORT.type().allowed());
        }
        return new Member(
                id.orElse(""),
                new Address(raw.read(Schema.MEMBER_HOST, place), port.orElse(0)),
                raw.read(Schema.MEMBER_WEIGHT, place),
                raw.read(Schema.MEMBER_ZONE, place));
    }

    private void refuseDuplicates(List<String> places, List<Member> members) {
        Map<String, String> ids = new LinkedHashMap<>();
        Map<Address, String> addresses = new LinkedHashMap<>();
        for (int i = 0; i < members.size(); i++) {
            String idName = Schema.MEMBER_ID.at(places.get(i));
            String other = ids.putIfAbsent(members.get(i).id(), idName);
            if (other != null && !members.get(i).id().isEmpty()) {
                raw.refuse(idName, "an id that no other member has; same as " + raw.show(other));
            }
            Address address = members.get(i).address();
            String portName = Schema.MEMBER_PORT.at(places.get(i));
            String taken = address.port() == 0 ? null : addresses.putIfAbsent(address, portName);
            if (taken != null) {
                raw.refuse(
                        portName,
                        "an address that no other member has; " + address + " is also used by " + raw.show(taken));
            }
        }
    }

    private List<String> places() {
        return raw.indexes(Schema.MEMBERS);
    }
}

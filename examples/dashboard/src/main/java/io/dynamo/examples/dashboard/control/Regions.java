package io.dynamo.examples.dashboard.control;

import io.dynamo.api.DynamoConfig;
import io.dynamo.dashboard.backend.NodeIds;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/**
 * Places the nodes in regions (Dynamo §4.6). The distance between two regions is not a fault, so healing keeps it.
 *
 * @param zones the zone of every id that a node can get, as the page shows ids; empty without regions
 */
public record Regions(Map<String, String> zones, int roundTripMillis) {

    /** All nodes are in one place. */
    public static final Regions NONE = new Regions(Map.of(), 0);

    /** A, B and C are in eu, D, E and F in us. Further nodes join them in turn. */
    public static final Regions TWO = new Regions(twoZones(), 80);

    /** The number of nodes with which two regions start. */
    public static final int NODES = 6;

    /** A setting of the transport, so that nodes in other processes delay their messages too. */
    private static final String SETTING = "transport.faulty.regions";

    private static Map<String, String> twoZones() {
        Map<String, String> zones = new TreeMap<>();
        for (int i = 0; NodeIds.ofNumber(i).isPresent(); i++) {
            boolean isInEurope = i < NODES ? i < NODES / 2 : i % 2 == 0;
            zones.put(NodeIds.PAPER.format(NodeIds.ofNumber(i).orElseThrow()), isInEurope ? "eu" : "us");
        }
        return zones;
    }

    /** Configures two regions. Unless N, R or W are given, each has three copies and can answer by itself. */
    public static DynamoConfig configure(DynamoConfig config) {
        return config.with(SETTING, "true")
                .with("quorum.n", config.get("quorum.n").orElse("6"))
                .with("quorum.r", config.get("quorum.r").orElse("2"))
                .with("quorum.w", config.get("quorum.w").orElse("2"));
    }

    public static Regions of(DynamoConfig config) {
        return config.get(SETTING).isPresent() ? TWO : NONE;
    }

    /** Returns the zone of a node; empty without regions. */
    public String zoneOf(String id) {
        return zones.getOrDefault(NodeIds.PAPER.format(id), "");
    }

    /** Returns how long a message travels between two nodes. */
    public Duration delay(String from, String to) {
        return zoneOf(from).equals(zoneOf(to)) ? Duration.ZERO : Duration.ofMillis(roundTripMillis / 2);
    }
}

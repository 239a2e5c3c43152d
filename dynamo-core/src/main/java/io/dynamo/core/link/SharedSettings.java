package io.dynamo.core.link;

import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.core.ring.Ring;
import io.dynamo.core.wire.MembershipProtocol.Handshake;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Compares the settings that must be equal on all nodes of a cluster. Pure. */
public final class SharedSettings {

    private static final List<String> SIZES = List.of("limits.key", "limits.value", "limits.record");

    private static final String N = "quorum.n";

    private SharedSettings() {}

    public static List<Handshake.Setting> of(NodeSettings settings) {
        Map<String, String> agreed = new TreeMap<>();
        agreed.put("cluster.partitions", Integer.toString(settings.cluster().partitions()));
        agreed.put("ring.hash", Ring.HASH);
        agreed.put("limits.key", Integer.toString(settings.limits().keyBytesMax()));
        agreed.put("limits.value", Integer.toString(settings.limits().valueBytesMax()));
        agreed.put("limits.record", Integer.toString(settings.limits().recordBytesMax()));
        agreed.put("limits.siblings-max", Integer.toString(settings.limits().siblingsMax()));
        NodeSettings.Requests requests = settings.requests();
        agreed.put("message.lifetime", requests.messageLifetime().toString());
        // A tombstone is purged when no session or retry can refer to the deleted value any more, on any node.
        agreed.put("write-id.retention", requests.idTtl().toString());
        agreed.put("session.lifetime", requests.sessionLifetime().toString());
        agreed.put(N, Integer.toString(settings.storeDefaults().n()));
        List<Handshake.Setting> list = new ArrayList<>(agreed.size());
        agreed.forEach((name, value) -> list.add(new Handshake.Setting(name, value)));
        return list;
    }

    /** Returns why a node that speaks another protocol is refused. */
    public static String otherProtocol(int protocol) {
        return "message version " + Handshake.PROTOCOL + " here, " + protocol + " there: update the older node";
    }

    /** Returns the settings mismatch that prevents two nodes from linking; empty if there is none. */
    public static String difference(List<Handshake.Setting> here, Handshake handshake, ClusterState state) {
        if (handshake.protocol() != Handshake.PROTOCOL) {
            return otherProtocol(handshake.protocol());
        }
        if (handshake.state().isLinked()) {
            // They were compared when the link was made, and a node keeps its settings until it stops.
            return "";
        }
        List<String> differences = differences(here, handshake.settings(), state);
        return differences.isEmpty() ? "" : "different configuration: " + String.join("; ", differences);
    }

    /**
     * Returns the names and both values of settings that differ. The default N is compared only until it is changed.
     */
    public static List<String> differences(
            List<Handshake.Setting> here, List<Handshake.Setting> there, ClusterState state) {
        boolean isNChanged = state.latest().replicas().containsKey("");
        Predicate<Handshake.Setting> counts =
                setting -> !(isNChanged && setting.name().equals(N));
        return differences(
                here.stream().filter(counts).toList(),
                there.stream().filter(counts).toList());
    }

    private static List<String> differences(List<Handshake.Setting> here, List<Handshake.Setting> there) {
        Map<String, String> mine = asMap(here);
        Map<String, String> theirs = asMap(there);
        List<String> differences = new ArrayList<>();
        mine.forEach((name, value) -> {
            String other = theirs.getOrDefault(name, "(not set)");
            if (!other.equals(value)) {
                String unit = SIZES.contains(name) ? " bytes" : "";
                differences.add(name + " = " + value + unit + " here, " + other + unit + " there");
            }
        });
        theirs.forEach((name, value) -> {
            if (!mine.containsKey(name)) {
                differences.add(name + " = (not set) here, " + value + " there");
            }
        });
        return differences;
    }

    private static Map<String, String> asMap(List<Handshake.Setting> settings) {
        Map<String, String> map = new TreeMap<>();
        settings.forEach(setting -> map.put(setting.name(), setting.value()));
        return map;
    }
}

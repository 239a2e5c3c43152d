package io.dynamo.core.datadir;

import io.dynamo.core.config.NodeSettings;
import io.dynamo.spi.StorageEngine;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Compares the placement under which a data directory was written with the configured one (Dynamo §4.3). Data does not
 * follow a change of the configuration, so the new owners of a key would answer "not found" for acknowledged writes.
 */
final class StoredPlacement {

    private static final String MEMBERS = "members";
    private static final String N = "quorum.n";
    private static final String N_OF_STORE = "first-n.";

    private StoredPlacement() {}

    /** Returns the settings that determine the owners of a key, by name. */
    static Map<String, String> of(NodeSettings settings) {
        Map<String, String> values = new TreeMap<>();
        List<String> members = new ArrayList<>();
        for (NodeSettings.Member member : settings.cluster().members()) {
            String weight = member.weight() == 1 ? "" : " weight " + member.weight();
            String zone =
                    member.zone().isEmpty() ? "" : " zone " + member.zone().replaceAll("\\s", " ");
            members.add(member.id() + weight + zone);
        }
        members.sort(null);
        values.put(MEMBERS, String.join(", ", members));
        values.put(N, Integer.toString(settings.storeDefaults().n()));
        return values;
    }

    /** Returns the N of the stores that a preset cluster begins with. It is stored once, as the configuration may change. */
    static Map<String, String> ofFirstStores(NodeSettings settings) {
        Map<String, String> values = new TreeMap<>();
        settings.replicasByStore().forEach((name, n) -> values.put(N_OF_STORE + name, n.toString()));
        return values;
    }

    /** Reads what {@link #ofFirstStores} has returned. */
    static Map<String, Integer> firstStores(Map<String, String> identity) {
        Map<String, Integer> replicas = new TreeMap<>();
        identity.forEach((name, value) -> {
            if (name.startsWith(N_OF_STORE)) {
                replicas.put(name.substring(N_OF_STORE.length()), Integer.valueOf(value));
            }
        });
        return replicas;
    }

    /**
     * Returns the settings that differ, with both values. A setting that the directory does not name matches
     * any value. The default N counts only until it was changed on the running cluster.
     */
    static List<String> differences(Map<String, String> identity, NodeSettings settings, StorageEngine engine) {
        List<String> differences = new ArrayList<>();
        Map<String, String> wanted = of(settings);
        MetaStore meta = new MetaStore(engine);
        if (!meta.contains(MetaKey.CLUSTER_STATE)) {
            compare(MEMBERS, wanted.get(MEMBERS), identity.get(MEMBERS), differences);
        }
        if (!StoredClusterState.read(meta, settings).latest().replicas().containsKey("")) {
            compare(N, wanted.get(N), identity.get(N), differences);
        }
        return differences;
    }

    private static void compare(String name, @Nullable String now, @Nullable String before, List<String> differences) {
        if (before != null && !before.equals(now)) {
            differences.add(name + " = " + now + " is configured, the data directory has " + before);
        }
    }
}

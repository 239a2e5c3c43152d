package io.dynamo.core.datadir;

import io.dynamo.api.StoreQuorum;
import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.config.Quorums;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.StorageEngine;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Compares the placement under which a data directory was written with the configured one (Dynamo §4.3). Data does not
 * follow a change of the configuration, so the new owners of a key would answer "not found" for acknowledged writes.
 */
final class StoredPlacement {

    private static final String MEMBERS = "members";
    private static final String N = "quorum.n";
    private static final String STORES = "stores.";
    private static final String OF_STORE = ".n";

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
        settings.stores().forEach((name, store) -> values.put(STORES + name + OF_STORE, Integer.toString(store.n())));
        return values;
    }

    /**
     * Returns the settings that differ, with both values. A setting that the directory does not name matches
     * any value. N of a store counts only until it was changed on the running cluster.
     */
    static List<String> differences(Map<String, String> identity, NodeSettings settings, StorageEngine engine) {
        List<String> differences = new ArrayList<>();
        Map<String, String> stored = new TreeMap<>(identity);
        Map<String, String> wanted = of(settings);
        MetaStore meta = new MetaStore(engine);
        for (StoreQuorum changed :
                StoredClusterState.read(meta, settings).latest().quorums()) {
            stored.put(Quorums.settingOfN(changed.store()), Integer.toString(changed.n()));
            wanted.put(Quorums.settingOfN(changed.store()), Integer.toString(changed.n()));
        }
        for (String name : meta.contains(MetaKey.CLUSTER_STATE) ? List.of(N) : List.of(MEMBERS, N)) {
            compare(name, wanted.get(name), stored.get(name), differences);
        }
        SortedSet<String> stores = new TreeSet<>(stored.keySet());
        stores.addAll(wanted.keySet());
        stores.removeIf(name -> !name.startsWith(STORES));
        for (String name : stores) {
            String before = stored.getOrDefault(name, stored.get(N));
            String now = wanted.getOrDefault(name, wanted.get(N));
            if (!Objects.equals(before, now) && hasData(engine, name, settings)) {
                compare(name, now, before, differences);
            }
        }
        return differences;
    }

    private static void compare(String name, @Nullable String now, @Nullable String before, List<String> differences) {
        if (before != null && !before.equals(now)) {
            differences.add(name + " = " + now + " is configured, the data directory has " + before);
        }
    }

    private static boolean hasData(StorageEngine engine, String name, NodeSettings settings) {
        String store = name.substring(STORES.length(), name.length() - OF_STORE.length());
        for (int partition = 0; partition < settings.cluster().partitions(); partition++) {
            byte[] range = StoredKey.storeRange(store, partition);
            try (StorageEngine.Scan scan = engine.scan(KeySpace.RECORDS, range, StoredKey.endOfPartition(partition))) {
                if (scan.hasNext() && Arrays.mismatch(range, scan.next().getKey()) == range.length) {
                    return true;
                }
            }
        }
        return false;
    }
}

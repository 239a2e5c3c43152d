package io.dynamo.core.ring;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Holds the number of replicas of each store as configured. The nodes of a cluster agree on it when they link, so each
 * of them computes the same next placement.
 *
 * @param first the default N of state 0; stored with each state
 * @param stores N by the name of the store; not stored, as each node has it in its configuration
 */
record ConfiguredN(int first, Map<String, Integer> stores) {

    ConfiguredN {
        stores = Collections.unmodifiableMap(new TreeMap<>(stores));
    }

    ConfiguredN(int first) {
        this(first, Collections.emptyMap());
    }

    /** Returns each N that a store has in a placement, the default one first. A changed N overrides the configured one. */
    List<Integer> inUse(Placement placement) {
        SortedMap<String, Integer> byStore = new TreeMap<>(stores);
        byStore.put("", first);
        placement.quorums().forEach(quorum -> byStore.put(quorum.store(), quorum.n()));
        return byStore.values().stream().distinct().toList();
    }
}

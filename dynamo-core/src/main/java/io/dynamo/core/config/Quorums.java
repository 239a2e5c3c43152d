package io.dynamo.core.config;

import io.dynamo.api.admin.StoreQuorum;
import io.dynamo.core.config.NodeSettings.StoreSettings;
import io.dynamo.core.ring.Placement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** N, R and W of each store. N is the cluster's; R and W are this node's, unless a command has set them. Immutable. Thread-safe. */
public final class Quorums {

    private final StoreQuorum others;
    private final Map<String, StoreQuorum> stores = new TreeMap<>();

    /** Combines the configuration of this node with what the cluster has agreed on. */
    public Quorums(NodeSettings settings, Placement placement) {
        StoreQuorum defaults = configured("", settings.storeDefaults());
        placement.quorums().forEach(quorum -> stores.put(quorum.store(), quorum));
        others = stores.getOrDefault("", defaults);
        // The configured R and W apply only together with the configured N.
        placement.replicas().forEach((name, n) -> {
            StoreQuorum own = configured(name, settings.store(name));
            stores.putIfAbsent(name, own.n() == n ? own : new StoreQuorum(name, n, n / 2 + 1, n / 2 + 1));
        });
        settings.stores().forEach((name, store) -> {
            StoreQuorum own = configured(name, store);
            boolean counts = own.n() == others.n() && (own.r() != defaults.r() || own.w() != defaults.w());
            stores.putIfAbsent(name, counts ? own : new StoreQuorum(name, others.n(), others.r(), others.w()));
        });
        stores.remove("");
    }

    private static StoreQuorum configured(String name, StoreSettings store) {
        int r = store.defaults().r();
        int w = store.defaults().w();
        return new StoreQuorum(name, store.n(), r, w);
    }

    /** Returns N, R and W of a store. The empty name stands for the defaults. */
    public StoreQuorum of(String store) {
        return stores.getOrDefault(store, others);
    }

    /** Returns the default quorum, followed by the quorum of each store that has its own. */
    public List<StoreQuorum> all() {
        List<StoreQuorum> all = new ArrayList<>(List.of(others));
        all.addAll(stores.values());
        return all;
    }

    /** Returns the largest N of a store. */
    public int replicasMax() {
        return all().stream().mapToInt(StoreQuorum::n).max().orElseThrow();
    }

    /**
     * Refuses an N that does not fit other settings of the store.
     *
     * @throws IllegalArgumentException if it does not; names the setting
     */
    public static void check(StoreQuorum wanted, StoreSettings store) {
        atLeast(wanted, "pr", store.defaults().pr());
        atLeast(wanted, "pw", store.defaults().pw());
        atLeast(wanted, "durable", store.defaults().durable());
        int most = store.clockTruncation().orElse(Integer.MAX_VALUE) / 2;
        if (wanted.n() > most) {
            throw new IllegalArgumentException(
                    "n = " + wanted.n() + "; allowed: at most " + most + ", half of clock-truncation");
        }
    }

    private static void atLeast(StoreQuorum wanted, String name, int least) {
        if (wanted.n() < least) {
            throw new IllegalArgumentException(
                    "n = " + wanted.n() + "; allowed: at least " + name + " = " + least + ", as configured");
        }
    }
}

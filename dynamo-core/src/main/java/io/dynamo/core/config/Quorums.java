package io.dynamo.core.config;

import io.dynamo.api.admin.StoreQuorum;
import io.dynamo.core.config.NodeSettings.StoreSettings;
import io.dynamo.core.ring.Placement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Resolves N, R and W of each store. N comes from the {@link Placement}, on which the cluster has agreed. R and W come
 * from this node's configuration, unless an operator has set them for the whole cluster. The empty store name stands
 * for the defaults. Immutable.
 */
public final class Quorums {

    private final StoreQuorum defaultQuorum;
    private final Map<String, StoreQuorum> stores = new TreeMap<>();

    /** Combines the configuration of this node with what the cluster has agreed on. */
    public Quorums(NodeSettings settings, Placement placement) {
        StoreQuorum defaults = configured("", settings.storeDefaults());
        // The first source that has a store wins. First: the quorums that an operator has set.
        placement.quorums().forEach(quorum -> stores.put(quorum.store(), quorum));
        defaultQuorum = stores.getOrDefault("", defaults);
        // Second: stores with their own N. If the configuration has a different N, then R and W are a majority.
        placement.replicas().forEach((name, n) -> {
            StoreQuorum own = configured(name, settings.store(name));
            stores.putIfAbsent(name, own.n() == n ? own : new StoreQuorum(name, n, n / 2 + 1, n / 2 + 1));
        });
        // Third: the other configured stores, which use the default N. Their own R and W apply if they were configured
        // for that N, and differ from the configured defaults.
        settings.stores().forEach((name, store) -> {
            StoreQuorum own = configured(name, store);
            boolean applies = own.n() == defaultQuorum.n() && (own.r() != defaults.r() || own.w() != defaults.w());
            stores.putIfAbsent(
                    name,
                    applies ? own : new StoreQuorum(name, defaultQuorum.n(), defaultQuorum.r(), defaultQuorum.w()));
        });
        stores.remove("");
    }

    private static StoreQuorum configured(String name, StoreSettings store) {
        int r = store.defaults().r();
        int w = store.defaults().w();
        return new StoreQuorum(name, store.n(), r, w);
    }

    public StoreQuorum forStore(String store) {
        return stores.getOrDefault(store, defaultQuorum);
    }

    /** Returns the default quorum, followed by the quorum of each store that has its own. */
    public List<StoreQuorum> all() {
        List<StoreQuorum> all = new ArrayList<>(List.of(defaultQuorum));
        all.addAll(stores.values());
        return all;
    }

    /** Returns the largest N of a store. */
    public int replicasMax() {
        return all().stream().mapToInt(StoreQuorum::n).max().orElseThrow();
    }

    /** Throws {@link IllegalArgumentException} if the wanted N conflicts with another setting of the store. */
    public static void check(StoreQuorum wanted, StoreSettings store) {
        checkAtLeast(wanted, "pr", store.defaults().pr());
        checkAtLeast(wanted, "pw", store.defaults().pw());
        checkAtLeast(wanted, "durable", store.defaults().durable());
        int max = store.clockTruncation().orElse(Integer.MAX_VALUE) / 2;
        if (wanted.n() > max) {
            throw new IllegalArgumentException(
                    "n = " + wanted.n() + "; allowed: at most " + max + ", half of clock-truncation");
        }
    }

    private static void checkAtLeast(StoreQuorum wanted, String name, int least) {
        if (wanted.n() < least) {
            throw new IllegalArgumentException(
                    "n = " + wanted.n() + "; allowed: at least " + name + " = " + least + ", as configured");
        }
    }
}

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

    private final NodeSettings settings;
    private final StoreQuorum defaultQuorum;
    private final Map<String, StoreQuorum> stores = new TreeMap<>();

    /** Combines the configuration of this node with what the cluster has agreed on. */
    public Quorums(NodeSettings settings, Placement placement) {
        this.settings = settings;
        StoreQuorum defaults = configured("", settings.storeDefaults());
        // The first source that has a store wins. First: the quorums that an operator has set.
        placement.quorums().forEach(quorum -> stores.put(quorum.store(), quorum));
        defaultQuorum = stores.getOrDefault("", defaults);
        // Second: stores with their own N. If the configuration has a different N, R and W default to a majority.
        placement.replicas().forEach((name, n) -> {
            StoreQuorum own = configured(name, settings.store(name));
            StoreQuorum majority = new StoreQuorum(name, n, n / 2 + 1, n / 2 + 1);
            stores.putIfAbsent(name, own.n() == n ? own : inherit(name, settings.store(name), majority));
        });
        // Third: the other configured stores, which use the default N.
        settings.stores().forEach((name, store) -> stores.putIfAbsent(name, inherit(name, store, defaultQuorum)));
        stores.remove("");
    }

    /** Overrides a quorum with the store's explicit R and W, unless they were configured with another explicit N. */
    private static StoreQuorum inherit(String name, StoreSettings store, StoreQuorum base) {
        int n = base.n();
        if (store.definition().n() != StoreDefinition.UNDECIDED_N && store.n() != n) {
            return new StoreQuorum(name, n, base.r(), base.w());
        }
        int r = store.explicitR().orElse(base.r());
        int w = store.explicitW().orElse(base.w());
        return new StoreQuorum(name, n, Math.min(r, n), Math.min(w, n));
    }

    private static StoreQuorum configured(String name, StoreSettings store) {
        int r = store.defaults().r();
        int w = store.defaults().w();
        return new StoreQuorum(name, store.n(), r, w);
    }

    public StoreQuorum forStore(String store) {
        StoreQuorum known = stores.get(store);
        if (known != null) {
            return known;
        }
        // The settings of a store may have been looked up since this object was created.
        StoreSettings found = settings.lookup().find(store).orElse(null);
        return found == null ? defaultQuorum : inherit(store, found, defaultQuorum);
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

    /** Throws {@link IllegalArgumentException} if the wanted quorum conflicts with a setting of an affected store. */
    public static void check(StoreQuorum wanted, NodeSettings settings, Placement placement) {
        Quorums before = new Quorums(settings, placement);
        check(wanted, settings.store(wanted.store()), before.forStore(wanted.store()), "");
        settings.stores().forEach((name, store) -> {
            if (wanted.store().isEmpty() && !placement.replicas().containsKey(name)) {
                String advice = " for store " + name + ": set the quorum of that store first";
                StoreQuorum now = before.forStore(name);
                checkAtLeast(wanted, "r", store.explicitR().orElse(0), advice);
                checkAtLeast(wanted, "w", store.explicitW().orElse(0), advice);
                check(wanted, store, now, advice);
                StoreQuorum next = inherit(name, store, wanted);
                boolean hasOwn =
                        store.explicitR().isPresent() || store.explicitW().isPresent();
                if (hasOwn && now.r() + now.w() > now.n() && next.r() + next.w() <= next.n()) {
                    throw new IllegalArgumentException("n = " + next.n() + " with r + w = " + (next.r() + next.w())
                            + "; allowed: r + w above n, as now, so that reads see the last write" + advice);
                }
            }
        });
    }

    private static void check(StoreQuorum wanted, StoreSettings store, StoreQuorum now, String advice) {
        int primaries = Math.max(0, store.defaults().pr()) + store.defaults().pw();
        if (primaries > now.n() && primaries <= wanted.n()) {
            throw new IllegalArgumentException("n = " + wanted.n() + "; allowed: less than pr + pw = " + primaries
                    + ", as configured, so that reads see the last write"
                    + (advice.isEmpty() ? ": change pr or pw first" : advice));
        }
        checkAtLeast(wanted, "pr", store.defaults().pr(), advice);
        checkAtLeast(wanted, "pw", store.defaults().pw(), advice);
        checkAtLeast(wanted, "durable", store.defaults().durable(), advice);
        int max = store.clockTruncation().orElse(Integer.MAX_VALUE) / 2;
        if (wanted.n() > max) {
            throw new IllegalArgumentException(
                    "n = " + wanted.n() + "; allowed: at most " + max + ", half of clock-truncation" + advice);
        }
    }

    private static void checkAtLeast(StoreQuorum wanted, String name, int least, String advice) {
        if (wanted.n() < least) {
            throw new IllegalArgumentException(
                    "n = " + wanted.n() + "; allowed: at least " + name + " = " + least + ", as configured" + advice);
        }
    }
}

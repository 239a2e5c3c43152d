package io.dynamo.tests.change;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.AsyncStore;
import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.admin.ClusterAdmin;
import io.dynamo.api.admin.StoreMode;
import io.dynamo.api.admin.StoreView;
import io.dynamo.testkit.internal.VirtualHosts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;

/** Adds stores to a deployment and contradicts them, for {@link Operators}. Later starts of a node use the old file. */
final class DeployedStores {

    private static final int DEFAULT_N = 3;

    private final VirtualHosts hosts;
    private final Deployment live;
    private final Random random;
    private final List<StoreView> defined = new ArrayList<>();
    // The keys of the newest store that were acknowledged since the last check. Later mistakes may destroy them.
    private final List<String> acknowledged = new ArrayList<>();

    DeployedStores(VirtualHosts hosts, Deployment live, Random random) {
        this.hosts = hosts;
        this.live = live;
        this.random = random;
    }

    boolean isEmpty() {
        return defined.isEmpty();
    }

    /** Draws a new store, and returns its settings. What they leave out is up to the code or the defaults. */
    String[] draw() {
        StoreMode mode = random.nextBoolean() ? StoreMode.LWW : StoreMode.SIBLINGS;
        StoreView store = new StoreView("store" + defined.size(), mode, 2 + random.nextInt(3));
        defined.add(store);
        List<String> settings = new ArrayList<>(List.of(setting(store, "timeout"), "2s"));
        if (random.nextBoolean()) {
            settings.addAll(List.of(setting(store, "mode"), mode.name().toLowerCase(Locale.ROOT)));
        }
        if (store.n() != DEFAULT_N || random.nextBoolean()) {
            settings.addAll(List.of(setting(store, "n"), String.valueOf(store.n())));
        }
        return settings.toArray(String[]::new);
    }

    /** Returns a setting that contradicts the newest store. */
    String[] drawContradiction() {
        StoreView store = newest();
        return random.nextBoolean()
                ? new String[] {setting(store, "n"), random.nextBoolean() ? "1" : "5"}
                : new String[] {setting(store, "mode"), store.mode() == StoreMode.LWW ? "siblings" : "lww"};
    }

    /** Opens the newest store, and writes to it. */
    void use(String through) {
        AsyncStore<String> store = open(through);
        for (int i = 0; i < 3; i++) {
            String key = through + i;
            var unused = store.put(key, "value", Context.none()).thenRun(() -> acknowledged.add(key));
        }
    }

    void assertRefused(String through, String[] contradiction) {
        assertThatThrownBy(() -> open(through))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("%s = %s is configured", contradiction[0], contradiction[1]);
    }

    /** Waits until all nodes use all stores as they were defined, and reads what was written. The network must be calm. */
    void settle() {
        for (int seconds = 0; seconds < 60 && !live.running().stream().allMatch(this::isSettled); seconds++) {
            live.run(Duration.ofSeconds(1));
        }
        live.running()
                .forEach(id -> assertThat(live.node(id).admin().stores())
                        .as("stores of %s", id)
                        .containsAll(defined));
        for (String key : List.copyOf(acknowledged)) {
            Option all = Option.r(Math.min(newest().n(), live.running().size()));
            assertThat(hosts.await(open(key.substring(0, 1)).get(key, all)).siblings())
                    .as(key)
                    .isNotEmpty();
        }
        acknowledged.clear();
    }

    private boolean isSettled(String id) {
        ClusterAdmin admin = live.node(id).admin();
        return admin.stores().containsAll(defined) && admin.members().phase() == ClusterAdmin.Phase.STABLE;
    }

    private AsyncStore<String> open(String through) {
        Reconciler<String> reconciler =
                newest().mode() == StoreMode.LWW ? Reconciler.lastWriteWins() : Reconciler.siblings();
        return live.node(through)
                .store(newest().name(), Codec.utf8(), reconciler)
                .async();
    }

    private StoreView newest() {
        return defined.get(defined.size() - 1);
    }

    private static String setting(StoreView store, String name) {
        return "stores." + store.name() + "." + name;
    }
}

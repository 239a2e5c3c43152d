package io.dynamo.tests.tombstone;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.cart.AddWinsCart;
import io.dynamo.api.inspect.NodeInspector;
import io.dynamo.testkit.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A value expires on one side of a network partition, and the other side then writes its key. */
class ExpiredValueStaysGoneTest {

    private static final Option BRIEF = Option.expiresAfter(Duration.ofSeconds(10));
    private static final Option[] LASTING = {Option.expiresAfter(Duration.ofHours(1))};

    private final SimulatedCluster cluster =
            SimulatedCluster.start(11, 5, DynamoConfig.empty().with("cluster.partitions", 16));
    private final List<String> nodes =
            NodeInspector.of(cluster.open("a")).place("things", "k").preferenceList();

    @ParameterizedTest
    @CsvSource({"false, true", "false, false", "true, true", "true, false"})
    void plainValue(boolean existed, boolean hasExpiry) {
        Store<String> large = open(0, Codec.utf8(), Reconciler.siblings());
        Store<String> small = open(2, Codec.utf8(), Reconciler.siblings());
        if (existed) {
            large.put("k", "first", Option.w(3));
        }
        partition();
        small.put("k", "old", BRIEF);
        cluster.run(Duration.ofMinutes(1));
        assertThat(small.get("k").siblings()).isEmpty();
        large.put("k", "new", hasExpiry ? LASTING : new Option[0]);
        heal();

        assertThat(small.get("k").siblings()).containsExactly("new");
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void itemOfACart(boolean hasExpiry) {
        Store<AddWinsCart> large = open(0, AddWinsCart.CODEC, AddWinsCart.RECONCILER);
        Store<AddWinsCart> small = open(2, AddWinsCart.CODEC, AddWinsCart.RECONCILER);
        partition();
        add(small, "tea", BRIEF);
        cluster.run(Duration.ofMinutes(1));
        add(large, "book", hasExpiry ? LASTING : new Option[0]);
        heal();

        assertThat(small.get("k").value().orElseThrow().items()).containsOnlyKeys("book");
    }

    @Test
    void briefValue_putOnFallbacks_endsWithTheValueThatItHasMissed() {
        Store<String> large = open(0, Codec.utf8(), Reconciler.siblings());
        Store<String> small = open(3, Codec.utf8(), Reconciler.siblings());
        large.put("k", "lasting", LASTING);
        cluster.isolate(nodes.get(3), nodes.get(4));
        cluster.run(Duration.ofSeconds(10));
        small.put("k", "brief", Option.expiresAfter(Duration.ofSeconds(30)));
        heal();
        assertThat(large.get("k").siblings()).containsExactlyInAnyOrder("lasting", "brief");

        cluster.run(Duration.ofSeconds(11));
        assertThat(large.get("k").siblings()).isEmpty();
    }

    @Test
    void briefValue_putWithAContext_staysAsLongAsTheValueThatItHasNotSeen() {
        Store<String> store = open(0, Codec.utf8(), Reconciler.siblings());
        Context absent = store.get("k").context();
        store.put("k", "lasting");
        cluster.run(Duration.ofSeconds(1));
        store.put("k", "brief", absent, BRIEF);
        cluster.run(Duration.ofSeconds(15));

        assertThat(store.get("k").siblings()).containsExactlyInAnyOrder("lasting", "brief");
    }

    private static void add(Store<AddWinsCart> carts, String item, Option... options) {
        carts.update("k", cart -> Optional.of(cart.orElse(AddWinsCart.EMPTY).add(item, 1)), options);
    }

    private <V> Store<V> open(int position, Codec<V> codec, Reconciler<V> reconciler) {
        return cluster.open(nodes.get(position)).store("things", codec, reconciler);
    }

    /** Leaves a primary replica on each side. */
    private void partition() {
        cluster.run(Duration.ofSeconds(2));
        cluster.isolate(nodes.get(2), nodes.get(3));
        cluster.run(Duration.ofSeconds(10));
    }

    private void heal() {
        cluster.heal();
        cluster.run(Duration.ofSeconds(20));
    }
}

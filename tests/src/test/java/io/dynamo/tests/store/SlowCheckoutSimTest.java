package io.dynamo.tests.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Store;
import io.dynamo.api.cart.AddWinsCart;
import io.dynamo.testkit.SimulatedCluster;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A delete removes only what its context has seen, even if the cart was compacted since that read. */
class SlowCheckoutSimTest {
    private final SimulatedCluster cluster =
            SimulatedCluster.start(9, 3, DynamoConfig.empty().with("cluster.partitions", 4));
    private final Store<AddWinsCart> carts =
            cluster.node("a").store("carts", AddWinsCart.CODEC, AddWinsCart.RECONCILER);

    @BeforeEach
    void fillCart() {
        change(cart -> cart.addAll(IntStream.range(0, 20).boxed().collect(Collectors.toMap(i -> "item-" + i, _ -> 2))));
    }

    @Test
    void checkout_keepsWhatWasAddedSince_alsoAfterARemoval_andIfItIsSentTwice() {
        change(cart -> cart.remove("item-1"));
        change(cart -> cart.add("item-1", 3));
        Context paid = carts.get("alice").context();
        change(cart -> cart.add("item-0", 5).add("item-1", 1).remove("item-2").remove("item-3"));
        change(cart -> cart.add("item-2", 1));
        addPenWhichCompacts();
        carts.delete("alice", paid);
        carts.delete("alice", paid);

        Map<String, Integer> unpaid = Map.of("item-0", 5, "item-1", 1, "item-2", 1, "pen", 1);
        assertThat(items()).isEqualTo(unpaid);
        change(cart -> cart.set("pen", 4));
        change(cart -> cart.set("pen", 1));
        assertThat(items()).isEqualTo(unpaid);
    }

    @Test
    void checkoutByAToken_ofACartThatWasCompactedBefore_keepsWhatWasAddedSince() {
        addPenWhichCompacts();
        Context paid = Context.ofBytes(carts.get("alice").context().toBytes());
        change(cart -> cart.addAll(cart.items()));
        Map<String, Integer> unpaid = items().entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, item -> item.getKey().equals("pen") ? 2 : item.getValue() / 2));
        addPenWhichCompacts();
        carts.delete("alice", paid);

        assertThat(items()).isEqualTo(unpaid);
    }

    private void addPenWhichCompacts() {
        cluster.run(Duration.ofMinutes(3));
        change(cart -> cart.add("pen", 1));
        assertThat(carts.get("alice").value().orElseThrow().document().uncompacted())
                .isOne();
    }

    private void change(UnaryOperator<AddWinsCart> change) {
        carts.update("alice", cart -> Optional.of(change.apply(cart.orElse(AddWinsCart.EMPTY))));
    }

    private Map<String, Integer> items() {
        return carts.get("alice").value().orElseThrow().items();
    }
}

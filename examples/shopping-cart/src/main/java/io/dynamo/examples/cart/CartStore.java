package io.dynamo.examples.cart;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Store;
import io.dynamo.api.cart.AddWinsCart;
import io.dynamo.dashboard.Dashboard;
import io.dynamo.spi.ConfigUnits;
import java.time.Duration;
import java.util.Optional;

/** Opens the store of the carts, with its codec and reconciler. */
final class CartStore {

    static final String NAME = "carts";

    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(3);

    private CartStore() {}

    static Store<AddWinsCart> of(DynamoNode node) {
        return node.store(NAME, AddWinsCart.CODEC, AddWinsCart.RECONCILER);
    }

    /** Starts the dashboard of the cluster on loopback. It may show the carts. */
    static Dashboard dashboard(Nodes nodes, int port) {
        return Dashboard.of(nodes::any)
                .showValues(NAME, AddWinsCart.CODEC, AddWinsCart::items)
                .start(port);
    }

    /** Returns the configured request timeout of the store. The node has checked the value. */
    static Duration timeout(DynamoConfig config) {
        return config.get("stores." + NAME + ".timeout")
                .or(() -> config.get("request.timeout"))
                .flatMap(text -> Optional.ofNullable(ConfigUnits.duration(text)))
                .orElse(DEFAULT_TIMEOUT);
    }
}

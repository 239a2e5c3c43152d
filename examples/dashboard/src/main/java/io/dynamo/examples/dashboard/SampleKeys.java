package io.dynamo.examples.dashboard;

import io.dynamo.api.Context;
import io.dynamo.examples.dashboard.control.DemoNode;
import java.util.List;

/** Gives an empty cluster a few dozen keys, so that the ring has something to show. */
final class SampleKeys {

    private static final List<String> KINDS = List.of("cart", "order", "wishlist");
    private static final List<String> ITEMS = List.of("book", "cable", "lamp", "pen", "phone");
    private static final int FIRST = 100;
    private static final int COUNT = 48;

    private SampleKeys() {}

    /** Leaves a cluster alone that has keys from an earlier run. */
    static void write(DemoNode node) {
        if (!node.keys(1).isEmpty()) {
            return;
        }
        for (int i = FIRST; i < FIRST + COUNT; i++) {
            String value = "{\"item\":\"" + ITEMS.get(i % ITEMS.size()) + "\"}";
            node.put(KINDS.get(i % KINDS.size()) + "_" + i, value, Context.none());
        }
    }
}

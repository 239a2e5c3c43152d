package io.dynamo.core.peer;

import io.dynamo.core.runtime.Lane;
import java.util.function.Supplier;

/**
 * Holds the routing table of one {@link Lane}. The table changes only between two tasks, so a task that has found that
 * this node owns a key can rely on that until it ends.
 */
public final class LaneRouting implements Supplier<RoutingTable> {

    private volatile RoutingTable table;

    public LaneRouting(RoutingTable table) {
        this.table = table;
    }

    @Override
    public RoutingTable get() {
        return table;
    }

    /** Switches to a new table. Call it on the lane. */
    public void switchTo(RoutingTable next) {
        table = next;
    }
}

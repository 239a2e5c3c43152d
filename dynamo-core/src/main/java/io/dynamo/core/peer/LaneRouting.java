package io.dynamo.core.peer;

import java.util.function.Supplier;

/**
 * The routing table of one lane. It changes between two tasks of the lane, never during one: a task that has found that
 * this node owns a key can rely on it.
 */
public final class LaneRouting implements Supplier<RoutingTable> {

    private volatile RoutingTable table;

    /** Starts with a table. */
    public LaneRouting(RoutingTable table) {
        this.table = table;
    }

    @Override
    public RoutingTable get() {
        return table;
    }

    /** Switches to a new table. Call it on the lane. */
    public void follow(RoutingTable next) {
        table = next;
    }
}

package io.dynamo.client;

import io.dynamo.spi.Address;
import java.util.List;

/**
 * Lists the nodes that a request tries, in order.
 *
 * @param choices how many of the first nodes are equally good primary replicas, so that a slow one may be skipped
 */
record Route(List<Address> nodes, int choices) {
    /** The value of {@code choices} for a route on which slow nodes are not avoided. */
    static final int FIXED_ORDER = 0;
}

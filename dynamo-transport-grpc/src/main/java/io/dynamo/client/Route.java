package io.dynamo.client;

import io.dynamo.spi.Address;
import java.util.List;

/**
 * Lists the nodes that a request tries, in order.
 *
 * @param choices how many of the first nodes serve it equally well, so that it may avoid a slow one among them
 */
record Route(List<Address> nodes, int choices) {}

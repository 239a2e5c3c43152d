package io.dynamo.core.link;

import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.datadir.IncarnationStore;
import io.dynamo.spi.NodeRuntime;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.Transport;

/**
 * What membership needs from the node.
 *
 * @param settings the configuration
 * @param runtime the clock and timers
 * @param engine stores the data directories of members
 * @param transport sends messages
 * @param self this incarnation of the node
 * @param callbacks the node's reactions to answers of others
 */
public record MembershipContext(
        NodeSettings settings,
        NodeRuntime runtime,
        StorageEngine engine,
        Transport transport,
        Self self,
        MembershipCallbacks callbacks) {

    /**
     * This incarnation of the node.
     *
     * @param directory the id of its data directory
     * @param session identifies it to other nodes; random, and never shown to clients
     * @param incarnations this node's incarnations and those known of others
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared as a record
    public record Self(byte[] directory, long session, IncarnationStore incarnations) {}
}

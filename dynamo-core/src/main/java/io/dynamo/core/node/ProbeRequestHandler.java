package io.dynamo.core.node;

import io.dynamo.core.datadir.MetaKey;
import io.dynamo.core.datadir.MetaStore;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.wire.MembershipProtocol.ProbeRequest;
import io.dynamo.core.wire.MembershipProtocol.ProbeResponse;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.StorageException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers probes of the failure detector (Dynamo §4.8.3). It runs on a lane and reads the disk first, so that a node
 * with a stuck lane or disk does not answer.
 */
final class ProbeRequestHandler {

    private static final Logger LOG = LoggerFactory.getLogger(ProbeRequestHandler.class);

    private ProbeRequestHandler() {}

    static void answer(StorageEngine engine, Peer from, ProbeRequest probe) {
        try {
            new MetaStore(engine).get(MetaKey.IDENTITY);
        } catch (StorageException e) {
            // Answer all the same: requests see the failure at once, and go to another replica.
            LOG.debug("a probe from {} found that the storage fails", from.id(), e);
        }
        from.send(new ProbeResponse(probe.request()));
    }
}

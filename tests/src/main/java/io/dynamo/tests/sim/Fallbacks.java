package io.dynamo.tests.sim;

import io.dynamo.core.codec.MessageFrame;
import io.dynamo.core.wire.Message;
import io.dynamo.core.wire.ReplicaProtocol.CoordinatePutRequest;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.spi.Frame;
import io.dynamo.testkit.internal.VirtualCluster;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;

/** Records when fallbacks are asked for a key, because the calls of an application do not report which nodes answered. */
final class Fallbacks {

    private final VirtualCluster cluster;
    private final Disks disks;
    private final Map<String, Long> lastAskedNanos = new TreeMap<>();

    Fallbacks(VirtualCluster cluster, Disks disks) {
        this.cluster = cluster;
        this.disks = disks;
    }

    void sent(String from, String to, Frame frame) {
        if (MessageFrame.open(frame).message() instanceof Message.KeyRequest request
                && (request instanceof GetReplicaRequest
                        || request instanceof PutReplicaRequest
                        || request instanceof CoordinatePutRequest)) {
            String name = request.store() + "/" + new String(request.key(), StandardCharsets.UTF_8);
            if (lastAskedNanos.containsKey(name) && !isPrimary(to, name, from)) {
                lastAskedNanos.put(name, cluster.scheduler().nowNanos());
            }
        }
    }

    /** Begins to record the requests for a key. */
    void observe(String name) {
        lastAskedNanos.put(name, -1L);
    }

    /** Returns whether a fallback may have answered a call. A node that is not a primary can ask itself, without a frame. */
    boolean mayHaveAnswered(String name, String caller, long beganNanos) {
        return lastAskedNanos.getOrDefault(name, Long.MAX_VALUE) >= beganNanos || !isPrimary(caller, name, caller);
    }

    private boolean isPrimary(String id, String name, String asking) {
        return disks.primaries(name).contains(id) && cluster.members().isPrimary(id, disks.key(name), asking);
    }
}

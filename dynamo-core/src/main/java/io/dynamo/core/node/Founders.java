package io.dynamo.core.node;

import io.dynamo.core.change.Joining;
import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.datadir.NodeIdentity;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.core.ring.ClusterState.Member;
import io.dynamo.core.ring.ClusterState.Standing;
import io.dynamo.core.ring.Origin;
import io.dynamo.core.ring.Zones;
import io.dynamo.core.versioning.Incarnation;
import io.dynamo.spi.WriteBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * Prepares the data directories of a new cluster as its seeds would (ADR 0043). A program that starts all first members
 * skips the few seconds that seeds spend listening for an existing cluster.
 */
public final class Founders {

    private final Origin origin;
    private final List<Member> members = new ArrayList<>();
    private final Map<String, byte[]> directories = new TreeMap<>();

    public Founders(List<NodeSettings.Member> founders, RandomGenerator random) {
        origin = Origin.draw(random);
        for (NodeSettings.Member one : founders) {
            byte[] directory = NodeIdentity.drawDirectory(random);
            directories.put(one.id(), directory);
            members.add(new Member(
                    one.id(), one.address(), one.weight(), one.zone(), Standing.JOINED, Incarnation.tagOf(directory)));
        }
        Zones.bootstrapRefusal(members).ifPresent(reason -> {
            throw new IllegalArgumentException(reason);
        });
    }

    /** Returns the first content of a founder's directory. Write it only once: after a disk loss, a node asks its seeds. */
    public WriteBatch firstBatch(NodeSettings settings) {
        byte[] directory = Objects.requireNonNull(directories.get(settings.nodeId()));
        ClusterState state = Joining.first(origin, members, settings);
        return NodeIdentity.put(SeedJoin.admitted(state, settings, directory), settings, directory);
    }
}

package io.dynamo.core.node;

import io.dynamo.core.change.Joining;
import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.datadir.NodeIdentity;
import io.dynamo.core.ring.ClusterIdentity;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.core.ring.ClusterState.Member;
import io.dynamo.core.ring.ClusterState.Standing;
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
 * Bootstraps a cluster by preparing the data directories of its initial members, as the seeds would (ADR 0043). A
 * program that starts all of them thus skips the few seconds in which seeds listen for an existing cluster.
 */
public final class InitialMembers {

    private final ClusterIdentity origin;
    private final List<Member> members = new ArrayList<>();
    private final Map<String, byte[]> directories = new TreeMap<>();

    public InitialMembers(List<NodeSettings.Member> initialMembers, RandomGenerator random) {
        origin = ClusterIdentity.generate(random);
        for (NodeSettings.Member one : initialMembers) {
            byte[] directory = NodeIdentity.randomDirectoryId(random);
            directories.put(one.id(), directory);
            members.add(new Member(
                    one.id(), one.address(), one.weight(), one.zone(), Standing.JOINED, Incarnation.tagOf(directory)));
        }
        Zones.bootstrapRefusal(members).ifPresent(reason -> {
            throw new IllegalArgumentException(reason);
        });
    }

    /** Returns the initial content of a member's directory. Write it once: after disk loss, a node uses its seeds. */
    public WriteBatch firstBatch(NodeSettings settings) {
        byte[] directory = Objects.requireNonNull(directories.get(settings.nodeId()));
        ClusterState state = Joining.initialState(origin, members, settings);
        return NodeIdentity.put(SeedJoin.admissionBatch(state, settings, directory), settings, directory);
    }
}

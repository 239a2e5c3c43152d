package io.dynamo.tests.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.dynamo.api.AsyncStore;
import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.Option;
import io.dynamo.api.QuorumException;
import io.dynamo.api.Reconciler;
import io.dynamo.testkit.internal.SimulationProfile;
import io.dynamo.testkit.internal.SimulationProfile.Shape;
import io.dynamo.testkit.internal.VirtualCluster;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Fallbacks answer in place of two primaries, but the request asks for primaries. */
class MissingPrimariesTest {

    private static final Duration MAX_WAIT = Duration.ofSeconds(5);

    @Test
    void unmetPrimaryQuorum_exceptionCountsPrimaries_andNamesTheOption() {
        VirtualCluster cluster =
                new VirtualCluster(1, SimulationProfile.calm().with(new Shape(5, 3, 2, 2, 4, true, 0)));
        cluster.settle();
        List<String> primaries = cluster.await(
                        store(cluster, "a", "probe").put("k", "x", Context.none(), Option.w(3)), MAX_WAIT)
                .acknowledged();
        primaries.subList(1, 3).forEach(cluster::crash);
        cluster.run(MAX_WAIT);
        AsyncStore<String> store = store(cluster, primaries.get(0), "s");

        QuorumException write = catchThrowableOfType(
                QuorumException.class,
                () -> cluster.await(store.put("k", "v", Context.none(), Option.pw(2)), MAX_WAIT));
        QuorumException read = catchThrowableOfType(
                QuorumException.class, () -> cluster.await(store.get("k", Option.pr(2)), MAX_WAIT));

        assertThat(List.of(write.required(), write.acknowledged())).containsExactly(2, 0);
        assertThat(List.of(read.required(), read.acknowledged())).containsExactly(2, 1);
        assertThat(write)
                .hasMessageStartingWith(
                        "put s/k with pw = 2 was not started, as only 1 of its primary replicas can be reached");
        assertThat(read).hasMessageStartingWith("get s/k with pr = 2: 1 of 2 needed answers");
    }

    private static AsyncStore<String> store(VirtualCluster cluster, String node, String name) {
        return cluster.node(node)
                .store(name, Codec.utf8(), Reconciler.<String>siblings())
                .async();
    }
}

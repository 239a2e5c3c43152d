package io.dynamo.tests.tombstone;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.admin.StoreQuorum;
import io.dynamo.spi.KeySpace;
import io.dynamo.testkit.internal.Members;
import io.dynamo.testkit.internal.SimulationProfile;
import io.dynamo.testkit.internal.VirtualCluster;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Expired values are dropped even if the primaries of their keys change meanwhile. */
class ExpiryDuringChangeTest {

    private static final String STORE = VirtualCluster.SIBLINGS_STORE;

    private final SimulationProfile calm = SimulationProfile.calm();
    private final VirtualCluster cluster = new VirtualCluster(
            1,
            calm.with(new SimulationProfile.Shape(4, 3, 2, 2, 1, true, 0))
                    .with(calm.bounds().repairing(Duration.ofSeconds(10)).purging(Duration.ofSeconds(1))));

    @Test
    void value_thatExpiresWhileANodeIsBrieflyNotItsPrimary_isPurged() {
        cluster.settle();
        List<String> nodes = cluster.members().primaries(STORE, "k", 4);
        String first = nodes.get(0);
        changeN(first, 2);
        // No change ends while a member is down, so the third primary keeps its record throughout.
        cluster.crash(nodes.get(3));
        changeN(first, 3);
        cluster.open(first)
                .store(STORE, Codec.utf8(), Reconciler.siblings())
                .put("k", "v", Option.expiresAfter(Duration.ofSeconds(3)));
        changeN(first, 1);
        changeN(first, 3);

        cluster.heal();
        cluster.run(Duration.ofSeconds(30));

        assertThat(nodes)
                .allMatch(id -> cluster.machine(id)
                        .disk
                        .scan(KeySpace.RECORDS, new byte[0], null)
                        .isEmpty());
    }

    private void changeN(String through, int n) {
        cluster.await(
                cluster.members()
                        .change(
                                through,
                                state -> state.withQuorum(Members.CONFIGURED_QUORUM, new StoreQuorum(STORE, n, 1, n))),
                Duration.ofSeconds(10));
        cluster.run(Duration.ofSeconds(6));
    }
}

package io.dynamo.tests.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.core.datadir.StoredClusterState;
import io.dynamo.core.ring.ClusterIdentity;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.core.ring.ClusterState.Member;
import io.dynamo.core.ring.ClusterState.Standing;
import io.dynamo.core.wire.MembershipProtocol.Ballot;
import io.dynamo.core.wire.MembershipProtocol.ClusterStateMessage;
import io.dynamo.core.wire.MembershipProtocol.GossipMessage;
import io.dynamo.spi.Address;
import io.dynamo.spi.Durability;
import io.dynamo.tests.scripted.TestCluster;
import io.dynamo.tests.scripted.TestEngine;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Members agree on one cluster state, whichever ones they start with. */
class ClusterStateServiceTest {

    private static ClusterState state(TestCluster cluster, String id) {
        return cluster.core(id).membership().state();
    }

    private static void startWith(TestCluster cluster, String id, ClusterState state) {
        cluster.engine(id).write(StoredClusterState.put(state), Durability.SYNC, failure -> {});
        cluster.start(id);
    }

    @Test
    void twoStatesWithOneNumber_onlyOneWins() {
        try (TestCluster cluster = TestCluster.of(3)) {
            ClusterState first = state(cluster, "a");
            cluster.kill("a", "b", "c");

            startWith(cluster, "a", first.replace("c", "x"));
            startWith(cluster, "b", first.replace("c", "y"));
            startWith(cluster, "c", first.replace("c", "x"));
            cluster.time.run(TestCluster.SECOND.multipliedBy(5));

            assertThat(List.of("a", "b", "c"))
                    .extracting(id -> state(cluster, id).digest())
                    .containsOnly(state(cluster, "a").digest());
        }
    }

    @Test
    void missedChange_spreadsByGossip_inEitherDirection() {
        for (String beginner : List.of("a", "c")) {
            try (TestCluster cluster = TestCluster.of(3)) {
                Address address = state(cluster, "a").members().get(0).address();
                // The member misses the vote too; otherwise it would finish the change by itself.
                cluster.network.lose(message -> message.is(ClusterStateMessage.class)
                        || message.is(Ballot.class) && message.to().equals("c"));
                cluster.core("a").membership().change(present -> present.withAddress("a", address));
                cluster.time.run(TestCluster.SECOND.multipliedBy(5));
                assertThat(state(cluster, "a").number()).isEqualTo(1);
                assertThat(state(cluster, "c").number()).isZero();

                cluster.network.lose(message ->
                        message.is(GossipMessage.class) && !message.from().equals(beginner));
                cluster.time.run(TestCluster.SECOND.multipliedBy(10));

                assertThat(state(cluster, "c").number())
                        .as("%s begins", beginner)
                        .isEqualTo(1);
            }
        }
    }

    @Test
    void changeByGossip_reachesNoMember_untilGossipGetsThrough() {
        try (TestCluster cluster = TestCluster.of(3)) {
            Address address = state(cluster, "a").members().get(0).address();
            cluster.network.lose(message -> message.is(GossipMessage.class));

            cluster.core("a").membership().changeByGossip(present -> present.withAddress("a", address));
            cluster.time.run(TestCluster.SECOND.multipliedBy(2));

            assertThat(List.of("a", "b", "c"))
                    .extracting(id -> state(cluster, id).number())
                    .containsExactly(1L, 0L, 0L);

            // Without ballots, the voters cannot finish the change by themselves.
            cluster.network.lose(message -> message.is(Ballot.class));
            cluster.time.run(TestCluster.SECOND.multipliedBy(10));

            assertThat(List.of("a", "b", "c"))
                    .extracting(id -> state(cluster, id).number())
                    .containsOnly(1L);
        }
    }

    /** The member was down while another one was removed and rejoined, and knows only of the removal. */
    @Test
    void memberWithAStaleState_doesNotStopARejoinedNode() {
        try (TestCluster cluster = TestCluster.of(3)) {
            ClusterState first = state(cluster, "a");
            cluster.kill("a", "b", "c");
            ClusterState removed = first.remove("c");
            cluster.changeEngine("c", new TestEngine());

            startWith(cluster, "a", removed);
            Address address = first.members().get(2).address();
            startWith(cluster, "c", removed.join(new Member("c", address, 1, "", Standing.JOINED, 7)));
            cluster.time.run(TestCluster.SECOND.multipliedBy(5));

            assertThat(cluster.node("c").health().problem()).doesNotStartWith(ClusterState.REMOVED);
            assertThat(state(cluster, "a").number()).isEqualTo(2);
        }
    }

    /** A dead member's address was given to a node of another cluster, which has the same name and the same node ids. */
    @Test
    void stateOfAnotherCluster_isIgnored() {
        try (TestCluster cluster = TestCluster.of(3)) {
            ClusterState first = state(cluster, "a");
            cluster.kill("a", "b", "c");
            Address address = new Address("elsewhere", 1);
            List<Member> others = first.members().stream()
                    .map(one -> new Member(one.id(), address, 1, "", Standing.JOINED))
                    .toList();
            ClusterState other = ClusterState.bootstrapped(new ClusterIdentity(7, "key"), others, 256, 3)
                    .withAddress("a", address);

            startWith(cluster, "a", first.replace("c", "x"));
            startWith(cluster, "b", first.replace("c", "x"));
            startWith(cluster, "c", other.withAddress("a", address));
            cluster.time.run(TestCluster.SECOND.multipliedBy(5));

            assertThat(state(cluster, "a").number()).isEqualTo(1);
            assertThat(state(cluster, "b").number()).isEqualTo(1);
        }
    }
}

package io.dynamo.tests.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.DynamoConfig;
import io.dynamo.core.change.Joining;
import io.dynamo.core.codec.MessageFrame;
import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.config.SettingsReader;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.core.ring.ClusterState.Member;
import io.dynamo.core.ring.ClusterState.Standing;
import io.dynamo.core.ring.ClusterStateCodec;
import io.dynamo.core.wire.Envelope;
import io.dynamo.core.wire.MembershipProtocol.ClusterStateMessage;
import io.dynamo.core.wire.MembershipProtocol.GossipMessage;
import io.dynamo.core.wire.MembershipProtocol.JoinRequest;
import io.dynamo.core.wire.Message;
import io.dynamo.spi.Address;
import io.dynamo.spi.Frame;
import io.dynamo.spi.Transport;
import io.dynamo.tests.scripted.TestCluster;
import io.dynamo.tests.scripted.TestNetwork;
import io.dynamo.tests.scripted.TestRuntime;
import io.dynamo.tests.scripted.TestTime;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Strangers may ask to join as often as they like, and name any address for the answer. */
class StrangersJoinTest {

    private static final int PORT = 99;

    private int answers;

    @Test
    void refusals_areRateLimited() {
        try (TestCluster cluster = TestCluster.of(1)) {
            Transport stranger = cluster.network.transport("x", PORT);
            Address address = stranger.start(frame -> answers++);
            JoinRequest request = new JoinRequest("other", 0, address, 1, "", List.of(), 0, new byte[0], List.of());
            for (int i = 0; i < 30; i++) {
                stranger.send(
                        new Address("test", TestCluster.FIRST_PORT), new MessageFrame(new Envelope("x", request)));
                cluster.time.run(Duration.ofMillis(500));
            }

            assertThat(answers).isEqualTo(2);
        }
    }

    /** A single node may have lost its disk; then the other members send it the cluster state. */
    @Test
    void singleNode_trustsNoStranger() {
        try (TestCluster cluster = TestCluster.of(1)) {
            ClusterState grown = cluster.core("a")
                    .membership()
                    .state()
                    .join(new Member("x", new Address("test", PORT), 1, "", Standing.JOINED));
            Transport stranger = cluster.network.transport("x", PORT);
            stranger.start(frame -> {});
            stranger.send(
                    new Address("test", TestCluster.FIRST_PORT),
                    new MessageFrame(new Envelope(
                            "x",
                            new ClusterStateMessage(
                                    "dynamo", ClusterStateCodec.encode(grown), "", new byte[32], false))));
            cluster.time.run(Duration.ofSeconds(1));

            assertThat(cluster.core("a").membership().state().members()).hasSize(1);
        }
    }

    @Test
    void joiningNode_trustsNoStranger() {
        TestTime time = new TestTime();
        Address address = new Address("test", PORT);
        DynamoConfig config = DynamoConfig.empty().with("node.id", "x").with("cluster.seeds.0", "test:1000");
        NodeSettings settings = SettingsReader.read(config).require(List.of());
        Joining joining = new Joining(
                new TestRuntime(time, 1, 0), settings, new TestNetwork(time).transport("x", PORT), new byte[16]);
        CompletableFuture<ClusterState> joined = joining.start();
        Member self = new Member("x", address, 1, "", Standing.JOINED);
        byte[] state = ClusterStateCodec.encode(ClusterState.first(List.of(self), 16, 3));

        joining.receive(Frame.of(new byte[] {1, 2, 3}));
        joining.receive(new MessageFrame(new Envelope(
                "stranger", 0, 0, 0, 1, 0, new ClusterStateMessage("dynamo", state, "", new byte[32], false))));

        assertThat(joined).isNotDone();
    }

    /** Without {@code cluster.secret}, any client can sign a state. */
    @ParameterizedTest
    @CsvSource({"false, a, true", "true, a, false", "false, ops, false"})
    void joiningNode_takesASignedState_onlyFromItsSender_andWithTlsOnlyUnderASecret(
            boolean hasTls, String caller, boolean isTaken) {
        try (TestCluster cluster = TestCluster.of(2)) {
            cluster.inject("b", "a", new GossipMessage(0, 0, Map.of()));
            Message signed =
                    cluster.network.sent(ClusterStateMessage.class).get(0).message();
            TestNetwork network = new TestNetwork(cluster.time);
            network.isAuthenticated = hasTls;
            DynamoConfig config = DynamoConfig.empty().with("node.id", "b").with("cluster.seeds.0", "test:1000");
            Joining joining = new Joining(
                    new TestRuntime(cluster.time, 1, 0),
                    SettingsReader.read(config).require(List.of()),
                    network.transport("b", PORT),
                    new byte[16]);
            CompletableFuture<ClusterState> joined = joining.start();

            joining.from(caller).receive(new MessageFrame(new Envelope("a", 0, 0, 0, 1, 0, signed)));

            assertThat(joined.isDone()).isEqualTo(isTaken);
        }
    }
}

package io.dynamo.tests.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.core.change.Joining;
import io.dynamo.core.codec.MessageFrame;
import io.dynamo.core.codec.proto.Wire;
import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.config.SettingsReader;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.core.wire.MembershipProtocol.Heartbeat;
import io.dynamo.core.wire.MembershipProtocol.HeartbeatResponse;
import io.dynamo.internal.Library;
import io.dynamo.spi.Address;
import io.dynamo.spi.Frame;
import io.dynamo.spi.Transport;
import io.dynamo.tests.scripted.TestCluster;
import io.dynamo.tests.scripted.TestNetwork.Sent;
import io.dynamo.tests.scripted.TestRuntime;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node of another version is served or refused by name, and never stops this one (ADR 0054). */
class OtherVersionTest {
    private static final int OLDER = Heartbeat.PROTOCOL - 1;
    private static final int NEWER = Heartbeat.PROTOCOL + 1;

    @ParameterizedTest
    @ValueSource(ints = {OLDER, NEWER})
    void member_ofAnotherProtocol_isNotLinked_andTheOthersServe(int protocol) {
        try (TestCluster cluster = TestCluster.of(3)) {
            cluster.network.lose(sent -> sent.from().equals("b"));
            cluster.awaitFailureDetection();
            Sent heartbeat = cluster.network.sent(Heartbeat.class).stream()
                    .filter(sent -> sent.from().equals("b") && sent.to().equals("a"))
                    .reduce((earlier, later) -> later)
                    .orElseThrow();

            cluster.network.deliver(
                    "a",
                    speaking(protocol, new MessageFrame(heartbeat.envelope())).bytes());
            cluster.time.run(Duration.ofMillis(50));

            assertThat(cluster.node("a").health().missing()).containsExactly("b");
            assertThat(cluster.network.sent(HeartbeatResponse.class))
                    .anySatisfy(sent -> assertThat(sent.message().toString()).contains(refusal(protocol)));
            cluster.text("a").put("k", "v", Context.none());
            assertThat(cluster.values("c", "k")).containsExactly("v");
        }
    }

    /** As a member it could never link, and its partitions would lack a replica. */
    @ParameterizedTest
    @ValueSource(ints = {OLDER, NEWER})
    void newNode_ofAnotherProtocol_cannotJoin(int protocol) {
        try (TestCluster cluster = TestCluster.of(2)) {
            CompletableFuture<ClusterState> joined =
                    start(cluster, "x", 99, protocol, "test:" + TestCluster.FIRST_PORT);
            cluster.time.run(Duration.ofSeconds(5));

            assertThatThrownBy(() -> joined.getNow(null)).hasMessageContaining(refusal(protocol));
            assertThat(cluster.core("a").membership().state().members()).hasSize(2);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {OLDER, NEWER})
    void seeds_ofDifferentProtocols_foundNoCluster(int protocol) {
        try (TestCluster cluster = TestCluster.unstarted(0)) {
            CompletableFuture<ClusterState> bootstrapped =
                    start(cluster, "x", 98, Heartbeat.PROTOCOL, "test:98", "test:99");
            start(cluster, "y", 99, protocol, "test:98", "test:99");
            cluster.time.run(Duration.ofSeconds(5));

            assertThatThrownBy(() -> bootstrapped.getNow(null)).hasMessageContaining("node y: " + refusal(protocol));
        }
    }

    @Test
    void message_ofAnUnknownKind_isIgnored_andLoggedOnce() {
        UnknownFieldSet.Field empty = UnknownFieldSet.Field.newBuilder()
                .addLengthDelimited(ByteString.EMPTY)
                .build();
        Wire.Envelope.Builder unknown = Wire.Envelope.newBuilder()
                .setUnknownFields(
                        UnknownFieldSet.newBuilder().addField(999, empty).build());
        PrintStream before = System.err;
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        try (TestCluster cluster = TestCluster.of(2)) {
            System.setErr(new PrintStream(log, true, UTF_8));
            for (String sender : List.of("stranger", "b", "b")) {
                cluster.network.deliver("a", unknown.setFrom(sender).build().toByteArray());
                cluster.time.run(TestCluster.SECOND);
            }

            assertThat(cluster.node("a").health().missing()).isEmpty();
            assertThat(log.toString(UTF_8))
                    .containsOnlyOnce("that it does not know: update it")
                    .contains("node a runs version " + Library.VERSION + ", and ignores messages of node b");
        } finally {
            System.setErr(before);
        }
    }

    private static String refusal(int protocol) {
        return "message version " + Heartbeat.PROTOCOL + " here, " + protocol + " there: update the older node";
    }

    /** Starts a node without a cluster, whose frames name the given protocol. */
    private static CompletableFuture<ClusterState> start(
            TestCluster cluster, String id, int port, int protocol, String... seeds) {
        DynamoConfig config = DynamoConfig.empty().with("node.id", id).with("node.address", "test:" + port);
        for (int i = 0; i < seeds.length; i++) {
            config = config.with("cluster.seeds." + i, seeds[i]);
        }
        NodeSettings settings = SettingsReader.read(config).require(List.of());
        Transport transport = new Speaking(protocol, cluster.network.transport(id, port));
        Joining joining = new Joining(new TestRuntime(cluster.time, port, 0), settings, transport, new byte[16]);
        transport.start(joining);
        return joining.start();
    }

    private static Frame speaking(int protocol, Frame frame) {
        try {
            Wire.Envelope.Builder changed = Wire.Envelope.parseFrom(frame.bytes()).toBuilder();
            switch (changed.getMessageCase()) {
                case HEARTBEAT -> changed.getHeartbeatBuilder().setProtocol(protocol);
                case JOIN -> changed.getJoinBuilder().setProtocol(protocol);
                case SEED_PROBE ->
                    changed.getSeedProbeBuilder().getNodeBuilder().setProtocol(protocol);
                default -> {}
            }
            return Frame.of(changed.build().toByteArray());
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }

    private record Speaking(int protocol, Transport real) implements Transport {
        @Override
        public Address start(Receiver receiver) {
            return real.start(receiver);
        }

        @Override
        public boolean send(Address to, Frame frame) {
            return real.send(to, speaking(protocol, frame));
        }

        @Override
        public int maxFrameBytes() {
            return real.maxFrameBytes();
        }

        @Override
        public void close() {
            real.close();
        }
    }
}

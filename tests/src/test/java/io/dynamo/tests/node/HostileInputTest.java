package io.dynamo.tests.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.dynamo.api.Context;
import io.dynamo.api.InvalidContextException;
import io.dynamo.core.codec.MessageFrame;
import io.dynamo.core.codec.proto.Wire;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.core.ring.ClusterStateCodec;
import io.dynamo.core.wire.Envelope;
import io.dynamo.core.wire.MembershipProtocol.Ballot;
import io.dynamo.core.wire.MembershipProtocol.ClusterStateMessage;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaResponse;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.tests.scripted.TestCluster;
import io.dynamo.testsupport.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Sends damaged and forged input to running nodes. An exception in one of their tasks fails the test. */
@Tag("sampled")
class HostileInputTest {

    /** One frame of each kind of message. */
    private static final Path GOLDEN = Path.of("../dynamo-core/src/test/resources/golden/messages.txt");

    private static final long[] NUMBERS = {
        0, 1, 2, 3, 7, 8, 255, 256, 65_536, -1, Integer.MAX_VALUE, Integer.MIN_VALUE, Long.MAX_VALUE, Long.MIN_VALUE
    };
    private static final List<String> TEXTS = List.of("", "a", "b", "c", "notes", "dynamo", "\0\n", "é".repeat(200));
    private static final int FRAMES_PER_CLUSTER = 2_000;

    private final SplittableRandom random =
            new SplittableRandom(System.getProperty("test.tier", "fast").hashCode());

    /** Members are trusted, so these frames may change data. But a confused member must not stop another one. */
    @Test
    @Tag("deep")
    void malformedFrames_ofAMember_neverStopANode() throws IOException {
        List<Wire.Envelope> samples = samples();
        for (int round = 0; round < Tier.size(2, 500); round++) {
            TestCluster cluster = cluster();
            for (int i = 0; i < FRAMES_PER_CLUSTER; i++) {
                send(cluster, "b", changed(pick(samples)));
            }
            cluster.time.run(Duration.ofSeconds(10));

            assertThat(cluster.node("a").health().live())
                    .as("%s", cluster.node("a").health())
                    .isTrue();
            assertThat(cluster.network.sent(GetReplicaResponse.class))
                    .as("requests are served")
                    .isNotEmpty();
        }
    }

    @Test
    void frames_ofAStranger_changeNothing() throws IOException {
        List<Wire.Envelope> samples = samples();
        try (TestCluster cluster = cluster()) {
            ClusterState state = cluster.core("a").membership().state();
            byte[] withoutC = ClusterStateCodec.encode(state.remove("c"));
            samples.add(wire(new Envelope("b", new ClusterStateMessage("dynamo", withoutC, "", new byte[32], false))));

            for (int i = 0; i < Tier.size(300, 100_000); i++) {
                Wire.Envelope sample = pick(samples);
                send(cluster, "stranger", random.nextBoolean() ? sample : changed(sample));
            }

            assertThat(cluster.core("a").membership().state()).isSameAs(state);
            assertThat(cluster.held("a", "carts", "cart-1").isEmpty()).isTrue();
            assertThat(cluster.node("a").health().ready()).isTrue();
        }
    }

    @Test
    void clusterState_damagedOnItsWay_isIgnored() {
        try (TestCluster cluster = cluster()) {
            ClusterState state = cluster.core("a").membership().state();
            byte[] next = ClusterStateCodec.encode(state.remove("c"));

            for (int i = 0; i < Tier.size(100, 10_000); i++) {
                cluster.inject("b", "a", new ClusterStateMessage("dynamo", damaged(next), "", new byte[0], false));
                cluster.inject("b", "a", new Ballot(state.number() + 1, 1, damaged(next)));
            }
            // Long enough for a node to finish a vote that its proposer has abandoned.
            cluster.time.run(Duration.ofSeconds(10));
            assertThat(cluster.node("a").health().problem()).isEmpty();
            assertThat(cluster.core("a").membership().state()).isSameAs(state);

            cluster.inject("b", "a", new ClusterStateMessage("dynamo", next, "", new byte[0], false));
            cluster.time.run(TestCluster.SECOND);
            assertThat(cluster.core("a").membership().state().number())
                    .as("undamaged")
                    .isGreaterThan(state.number());
        }
    }

    @Test
    void forgedContexts_areRefused_andNothingIsWritten() {
        try (TestCluster cluster = cluster()) {
            byte[] token = cluster.text("a").get("k").context().toBytes();
            cluster.network.forget();

            for (int i = 0; i < Tier.size(100, 100_000); i++) {
                Context forged = Context.ofBytes(damaged(token));
                assertThat(catchThrowable(() -> cluster.text("a").put("k", "forged", forged)))
                        .isInstanceOf(InvalidContextException.class);
            }

            assertThat(cluster.network.sent(PutReplicaRequest.class)).isEmpty();
            assertThat(cluster.values("a", "k")).containsExactly("v");
        }
    }

    private static TestCluster cluster() {
        TestCluster cluster = TestCluster.of(3, "cluster.secret", "known to members", "quorum.n", "3");
        cluster.text("b").put("k", "v", Context.none());
        return cluster;
    }

    /** Sends a frame to node a, with a header that passes its checks. */
    private static void send(TestCluster cluster, String from, Wire.Envelope frame) {
        var receiver = cluster.core("a").membership();
        Wire.Envelope addressed = frame.toBuilder()
                .setFrom(from)
                .setIncarnationId(receiver.incarnationId())
                .setPlacement(receiver.placementDigest())
                .setHeard(1)
                .build();
        cluster.network.deliver("a", addressed.toByteArray());
        cluster.time.run(Duration.ofNanos(200_000));
    }

    private static Wire.Envelope wire(Envelope envelope) throws InvalidProtocolBufferException {
        return Wire.Envelope.parseFrom(new MessageFrame(envelope).bytes());
    }

    private static List<Wire.Envelope> samples() throws IOException {
        List<Wire.Envelope> samples = new ArrayList<>();
        for (String line : Files.readAllLines(GOLDEN)) {
            samples.add(Wire.Envelope.parseFrom(HexFormat.of().parseHex(line.substring(line.lastIndexOf(' ') + 1))));
        }
        return samples;
    }

    /** Changes the message of a frame. It stays valid protobuf, so that most frames get past the decoder. */
    private Wire.Envelope changed(Wire.Envelope frame) {
        FieldDescriptor field = Wire.Envelope.getDescriptor()
                .findFieldByNumber(frame.getMessageCase().getNumber());
        return frame.toBuilder()
                .setField(field, changedFields((Message) frame.getField(field)))
                .build();
    }

    private Message changedFields(Message message) {
        Message.Builder changed = message.toBuilder();
        List<FieldDescriptor> fields = message.getDescriptorForType().getFields();
        for (int left = fields.isEmpty() ? 0 : random.nextInt(1, 4); left > 0; left--) {
            FieldDescriptor field = pick(fields);
            if (random.nextInt(8) == 0) {
                changed.clearField(field);
            } else if (!field.isRepeated()) {
                changed.setField(field, other(field, message.getField(field)));
            } else if (message.getRepeatedFieldCount(field) > 0) {
                changed.addRepeatedField(field, other(field, message.getRepeatedField(field, 0)));
            }
        }
        return changed.build();
    }

    private Object other(FieldDescriptor field, Object value) {
        long number = NUMBERS[random.nextInt(NUMBERS.length)];
        return switch (field.getJavaType()) {
            case INT -> (Object) (int) number;
            case LONG -> (Object) number;
            case FLOAT -> (Object) Float.intBitsToFloat((int) number);
            case DOUBLE -> (Object) Double.longBitsToDouble(number);
            case BOOLEAN -> !(Boolean) value;
            case STRING -> pick(TEXTS);
            case BYTE_STRING -> ByteString.copyFrom(damaged(((ByteString) value).toByteArray()));
            case ENUM -> field.getEnumType().findValueByNumberCreatingIfUnknown(random.nextInt(-1, 12));
            case MESSAGE -> changedFields((Message) value);
        };
    }

    /** Returns other bytes, never none: cut short, extended, or with one bit flipped. */
    private byte[] damaged(byte[] bytes) {
        if (bytes.length < 2 || random.nextInt(8) == 0) {
            return Arrays.copyOf(bytes, bytes.length + random.nextInt(1, 40));
        }
        if (random.nextInt(8) == 0) {
            return Arrays.copyOf(bytes, random.nextInt(1, bytes.length));
        }
        byte[] flipped = bytes.clone();
        flipped[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(Byte.SIZE));
        return flipped;
    }

    private <T> T pick(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }
}

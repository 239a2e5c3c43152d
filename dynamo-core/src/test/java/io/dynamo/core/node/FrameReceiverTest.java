package io.dynamo.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.core.codec.MessageFrame;
import io.dynamo.core.wire.Envelope;
import io.dynamo.core.wire.MembershipProtocol.ClusterStateMessage;
import io.dynamo.core.wire.Message;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaRequest;
import io.dynamo.spi.Frame;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Malformed frames and frames from non-members are dropped. */
class FrameReceiverTest {

    private static final GetReplicaRequest GET = new GetReplicaRequest("notes", new byte[900]);

    private final List<Message> received = new ArrayList<>();
    private final FrameReceiver receiver =
            new FrameReceiver("a", id -> id.equals("b"), envelope -> received.add(envelope.message()));

    @Test
    void frameWithAForgedSender_isDropped() {
        Frame ofB = new MessageFrame(new Envelope("b", 1, 2, 0, 7, 1_000_000, GET));
        receiver.from("shop-client").receive(ofB);
        receiver.from("c").receive(Frame.of(ofB.bytes()));
        assertThat(received).isEmpty();

        receiver.from("b").receive(ofB);
        assertThat(received).containsExactly(GET);
    }

    @Test
    void frameOfANonMember_isDropped() {
        receiver.receive(new MessageFrame(new Envelope("shop-client", 1, 2, 0, 7, 1_000_000, GET)));
        assertThat(received).isEmpty();
    }

    @Test
    void frameWithManyFields_isParsedOnlyIfAMemberSentIt() {
        for (String sender : List.of("stranger", "b")) {
            var state = new ClusterStateMessage("shop", new byte[0], "", new byte[0], false);
            ByteArrayOutputStream frame = new ByteArrayOutputStream();
            frame.writeBytes(new MessageFrame(new Envelope(sender, state)).bytes());
            for (int i = 0; i < 2_000; i++) {
                // The unknown field 2047, with the value 0.
                frame.writeBytes(new byte[] {(byte) 0xf8, 0x7f, 0});
            }

            receiver.from(sender).receive(Frame.of(frame.toByteArray()));

            assertThat(received).hasSize(sender.equals("b") ? 1 : 0);
        }
    }

    @Test
    void malformedFrame_isDropped() {
        receiver.receive(Frame.of(new byte[] {1, 2, 3}));
        receiver.receive(Frame.of(new byte[0]));

        assertThat(received).isEmpty();
    }
}

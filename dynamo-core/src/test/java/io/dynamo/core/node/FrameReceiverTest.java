package io.dynamo.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.DynamoConfig;
import io.dynamo.core.codec.ChunkedMessage;
import io.dynamo.core.codec.MessageFrame;
import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.config.SettingsReader;
import io.dynamo.core.runtime.FakeRuntime;
import io.dynamo.core.wire.Chunk;
import io.dynamo.core.wire.Envelope;
import io.dynamo.core.wire.Message;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaRequest;
import io.dynamo.spi.Frame;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Chunks are reassembled, and frames that are not valid are dropped. */
class FrameReceiverTest {

    private static final int LIMIT = 4_096;
    private static final GetReplicaRequest GET = new GetReplicaRequest(7, "notes", new byte[900], 1_000_000);

    private final FakeRuntime time = new FakeRuntime();
    private final List<Message> received = new ArrayList<>();
    private final List<Throwable> failures = new ArrayList<>();
    private Runnable onMessage = () -> {};
    private final FrameReceiver receiver = new FrameReceiver(
            time,
            settings(),
            id -> id.equals("b"),
            envelope -> {
                received.add(envelope.message());
                onMessage.run();
            },
            failures::add);

    private static NodeSettings settings() {
        return SettingsReader.read(DynamoConfig.empty()
                        .with("limits.chunk-bytes", LIMIT)
                        .with("limits.record", 1_024)
                        .with("limits.value", 1_024))
                .require(List.of());
    }

    private static List<Frame> chunks(String from) {
        ChunkedMessage cut = new ChunkedMessage(new Envelope(from, 1, 2, GET), 300);
        List<Frame> chunks = new ArrayList<>();
        for (int i = 0; i < cut.count(); i++) {
            chunks.add(cut.frame(i));
        }
        return chunks;
    }

    @Test
    void chunksOfAMember_areHandedOnAsOneMessage() {
        chunks("b").forEach(receiver::receive);

        assertThat(received).usingRecursiveFieldByFieldElementComparator().containsExactly(GET);
        assertThat(failures).isEmpty();
    }

    @Test
    void chunksOfAStranger_areDropped() {
        chunks("x").forEach(receiver::receive);

        assertThat(received).isEmpty();
    }

    @Test
    void frameThatNamesAnotherSenderThanItsStream_isDropped() {
        Frame ofB = new MessageFrame(new Envelope("b", 1, 2, GET));
        receiver.from("shop-client").receive(ofB);
        receiver.from("c").receive(Frame.of(ofB.bytes()));
        chunks("b").forEach(receiver.from("c")::receive);
        assertThat(received).isEmpty();

        receiver.from("b").receive(ofB);
        assertThat(received).containsExactly(GET);
    }

    @Test
    void whoIsNoMember_isToldSo() {
        assertThat(receiver.refusal("b")).isEmpty();
        assertThat(receiver.refusal("shop-client")).contains("not a member", "cluster.seeds");
        receiver.receive(new MessageFrame(new Envelope("shop-client", 1, 2, GET)));
        assertThat(received).isEmpty();
    }

    @Test
    void bytesThatAreNoMessage_areDropped() {
        receiver.receive(Frame.of(new byte[] {1, 2, 3}));
        receiver.receive(Frame.of(new byte[0]));

        assertThat(received).isEmpty();
        assertThat(failures).isEmpty();
    }

    @Test
    void chunksThatComeWhileOthersAreWorkedOn_areBounded() {
        // The lane is busy while a message is handed on: what comes now waits.
        onMessage = () -> {
            for (int i = 0; i < 100; i++) {
                Chunk chunk = new Chunk(i, 0, 2, 1_000, 1, new byte[500]);
                receiver.receive(new MessageFrame(new Envelope("b", 1, 2, chunk)));
            }
        };

        chunks("b").forEach(receiver::receive);

        assertThat(receiver.dropped().overLimit()).isGreaterThanOrEqualTo(100 - LIMIT / 500);
        onMessage = () -> {};
        time.advance(Duration.ofSeconds(1).toNanos());
        chunks("b").forEach(receiver::receive);
        assertThat(received).as("the receiver goes on").hasSize(2);
        assertThat(failures).isEmpty();
    }

    @Test
    void incompleteMessages_areGivenUpAlthoughNothingMoreComes() {
        receiver.receive(chunks("b").get(0));

        time.advance(Duration.ofSeconds(25).toNanos());

        assertThat(receiver.dropped().expired()).isEqualTo(1);
    }
}

package io.dynamo.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.testsupport.FreePorts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests records of one and two megabytes, between three nodes over real connections. */
@Tag("deep")
class LargeRecordIT {

    private static final List<String> IDS = List.of("a", "b", "c");
    private static final Option PATIENTLY = Option.timeout(Duration.ofSeconds(10));

    private final List<DynamoNode> nodes = new ArrayList<>();

    @BeforeEach
    void open() {
        int firstPort = FreePorts.inARow(IDS.size());
        DynamoConfig shared = DynamoConfig.empty()
                .with("storage.engine", "memory")
                .with("transport.type", "grpc")
                .with("cluster.ready-timeout", "60s");
        for (int i = 0; i < IDS.size(); i++) {
            shared = shared.with("cluster.seeds." + i, "127.0.0.1:" + (firstPort + i));
        }
        DynamoConfig config = shared;
        // Each node waits until it is linked, so they have to start together.
        List<Thread> starts = new ArrayList<>();
        DynamoNode[] opened = new DynamoNode[IDS.size()];
        for (int i = 0; i < IDS.size(); i++) {
            int number = i;
            starts.add(new Thread(() -> opened[number] = DynamoNode.open(
                    config.with("node.id", IDS.get(number)).with("transport.grpc.port", firstPort + number))));
        }
        starts.forEach(Thread::start);
        starts.forEach(LargeRecordIT::join);
        nodes.addAll(List.of(opened));
    }

    private static void join(Thread thread) {
        try {
            thread.join();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @AfterEach
    void close() {
        nodes.forEach(DynamoNode::close);
    }

    private Store<String> notes(int node) {
        return nodes.get(node).store("notes", Codec.utf8(), Reconciler.siblings());
    }

    @Test
    void largeRecord_isWrittenAndReadWhole() {
        String large = "0123456789abcdef".repeat(60_000);

        notes(0).put("k", large, Context.none(), Option.w(3), PATIENTLY);
        for (int node = 0; node < 3; node++) {
            assertThat(notes(node).get("k", Option.r(3), PATIENTLY).value()).contains(large);
        }

        notes(1).put("k", large + "!", Context.none(), Option.w(3), PATIENTLY);
        assertThat(notes(2).get("k", Option.askAll(), PATIENTLY).siblings())
                .containsExactlyInAnyOrder(large, large + "!");
    }
}

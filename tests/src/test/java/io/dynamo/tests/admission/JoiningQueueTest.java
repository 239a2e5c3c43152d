package io.dynamo.tests.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.DynamoConfig;
import io.dynamo.core.change.Joining;
import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.config.SettingsReader;
import io.dynamo.spi.Frame;
import io.dynamo.tests.scripted.TestCluster;
import io.dynamo.tests.scripted.TestRuntime;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node that has not joined a cluster yet queues a limited number of frames, and of bytes. */
class JoiningQueueTest {

    @ParameterizedTest
    @CsvSource({"100, 255", "1048576, 4", "16777216, 0"})
    void receive_whileAFrameIsHandled_queuesFewerFramesTheLargerTheyAre(int size, int queued) {
        try (TestCluster cluster = TestCluster.of(1)) {
            NodeSettings settings = SettingsReader.read(
                            DynamoConfig.empty().with("node.id", "x").with("node.address", "test:9"))
                    .require(List.of());
            Joining joining = new Joining(
                    new TestRuntime(cluster.time, 9, 0), settings, cluster.network.transport("x", 9), new byte[16]);
            Set<Integer> handled = new HashSet<>();

            joining.receive(frame(size, () -> {
                for (int i = 0; i < 1_000; i++) {
                    int number = i;
                    joining.receive(frame(size, () -> handled.add(number)));
                }
            }));
            cluster.time.run(Duration.ofMillis(10));

            assertThat(handled).hasSize(queued);
        }
    }

    private static Frame frame(int size, Runnable onRead) {
        return new Frame() {
            @Override
            public byte[] bytes() {
                onRead.run();
                return new byte[0];
            }

            @Override
            public int size() {
                return size;
            }
        };
    }
}

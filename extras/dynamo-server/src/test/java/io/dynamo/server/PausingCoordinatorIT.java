package io.dynamo.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.WriteResult;
import io.dynamo.client.DynamoClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * One client avoids a node that keeps pausing, while another still writes through it. Their blind puts stay in order,
 * although that node's clock is ahead, and its writes do not reach the other coordinator (ADR 0055).
 */
@Tag("nightly")
class PausingCoordinatorIT {

    private static final String[] IDS = {"a", "b", "c"};

    @Test
    void blindPutsOfTwoClients_stayInOrder(@TempDir Path directory) throws InterruptedException {
        Clocks clocks = new Clocks(directory);
        try (Network network = new Network(directory);
                Processes cluster = new Processes(
                        directory, both(network, clocks), "transport.grpc.insecure=true", "anti-entropy.interval=1h")) {
            for (String id : IDS) {
                network.add(id);
                clocks.set(id, Duration.ofSeconds(id.equals("a") ? 2 : 0));
            }
            cluster.bootstrap(IDS);
            try (DynamoClient moved = DynamoClient.connect(cluster.address("b"));
                    DynamoClient unaware = DynamoClient.connect(cluster.address("b"))) {
                String key = IntStream.range(0, 1_000)
                        .mapToObj(i -> "key" + i)
                        .filter(candidate ->
                                put(moved, candidate, "0").coordinator().equals("a"))
                        .skip(50)
                        .findFirst()
                        .orElseThrow();
                for (int pause = 0; pause < 2; pause++) {
                    cluster.process("a").signal("STOP");
                    put(moved, key, "during a pause");
                    TimeUnit.MILLISECONDS.sleep(400);
                    cluster.process("a").signal("CONT");
                    TimeUnit.MILLISECONDS.sleep(3_000);
                }
                String other = put(moved, key, "moved").coordinator();
                network.drop("a", other);

                for (int round = 0; round < 5; round++) {
                    assertThat(put(unaware, key, "earlier").coordinator()).isEqualTo("a");
                    assertThat(put(moved, key, "later").coordinator())
                            .isEqualTo(other)
                            .isNotEqualTo("a");
                    assertThat(store(moved).get(key).value()).contains("later");
                }

                network.heal();
                await().atMost(Duration.ofMinutes(1))
                        .until(() -> put(moved, key, "back").coordinator().equals("a"));
            }
        }
    }

    private static Store<String> store(DynamoClient client) {
        return client.store("last", Codec.utf8(), Reconciler.lastWriteWins());
    }

    private static WriteResult put(DynamoClient client, String key, String value) {
        return store(client).put(key, value, Context.none(), Option.timeout(Duration.ofSeconds(9)));
    }

    private static Machines both(Network network, Clocks clocks) {
        return new Machines() {
            @Override
            public List<String> launcher(String name) {
                return Stream.concat(network.launcher(name).stream(), clocks.launcher(name).stream())
                        .toList();
            }

            @Override
            public String host(String name) {
                return network.host(name);
            }
        };
    }
}

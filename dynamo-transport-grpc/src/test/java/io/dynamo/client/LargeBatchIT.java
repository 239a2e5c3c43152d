package io.dynamo.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A client divides a batch into requests that every node accepts. */
class LargeBatchIT {

    @Test
    void fullBatchForOneNode_isStored_evenWithASmallLimitOnMessages() {
        try (Clusters nodes = Clusters.open(
                        1,
                        "limits.value",
                        "16KiB",
                        "limits.siblings-bytes",
                        "64KiB",
                        "transport.grpc.queue-bytes",
                        "576KiB");
                DynamoClient client = DynamoClient.connect(nodes.seed("a"))) {
            Store<byte[]> store = client.store("loaded", Codec.bytes(), Reconciler.siblings());
            // The first calls widen the window, until a megabyte is in flight.
            for (int call = 0; call < 3; call++) {
                assertThat(store.putAll(IntStream.range(0, 1_000).mapToObj(i -> Map.entry("k" + i, new byte[1_024]))))
                        .isEqualTo(1_000);
            }

            assertThat(store.scan(""))
                    .hasSize(1_000)
                    .allMatch(entry -> entry.read().siblings().size() == 1);
        }
    }
}

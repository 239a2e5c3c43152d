package io.dynamo.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.Reconciler;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.WriteId;
import io.dynamo.internal.store.TypedStore;
import io.dynamo.spi.internal.ByteStore;
import io.dynamo.spi.internal.ByteStore.Attempt;
import io.dynamo.spi.internal.ByteStore.Fate;
import io.dynamo.spi.internal.ByteStore.Put;
import io.dynamo.spi.internal.ByteStore.Write;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A client divides a batch into requests that every node accepts. */
class LargeBatchIT {
    private static final long TIMEOUT_NANOS = Duration.ofSeconds(30).toNanos();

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
            ByteStore bytes = TypedStore.of(client.store("loaded", Codec.bytes(), Reconciler.siblings()))
                    .writer()
                    .store
                    .bytes();
            long nowMillis = System.currentTimeMillis();
            List<Put> puts = IntStream.range(0, 1_000)
                    .mapToObj(i -> new Put(
                            "k" + i,
                            new Write(
                                    new byte[1_024],
                                    Context.none(),
                                    null,
                                    new WriteId(nowMillis, i),
                                    Attempt.FIRST,
                                    0,
                                    null)))
                    .toList();

            assertThat(bytes.writeBatch(puts, RequestOptions.NONE, TIMEOUT_NANOS)
                            .join())
                    .hasSize(1_000)
                    .containsOnly(Fate.STORED);
        }
    }
}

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
import io.dynamo.spi.internal.ByteStore.Head;
import io.dynamo.spi.internal.ByteStore.Put;
import io.dynamo.spi.internal.ByteStore.Write;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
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
            assertThat(bytesOf(client)
                            .writeBatch(puts(1_000, 1_024), RequestOptions.NONE, TIMEOUT_NANOS)
                            .join())
                    .hasSize(1_000)
                    .containsOnly(Fate.STORED);
        }
    }

    @Test
    void moreKeysForOneNodeThanARequestMayHave_areWrittenAndRead_inTheirOrder() {
        try (Clusters nodes = Clusters.open(1);
                DynamoClient client = DynamoClient.connect(nodes.seed("a"))) {
            ByteStore bytes = bytesOf(client);
            int written = 2 * ByteStore.BATCH_KEYS_MAX + 1;
            List<String> keys = puts(written + 10, 1).stream().map(Put::key).toList();

            List<Fate> fates = bytes.writeBatch(puts(written, 1), RequestOptions.NONE, TIMEOUT_NANOS)
                    .join();
            List<Optional<Head>> heads = bytes.readBatch(
                            keys, /* withValues= */ false, RequestOptions.NONE, TIMEOUT_NANOS)
                    .join();

            assertThat(fates).hasSize(written).containsOnly(Fate.STORED);
            assertThat(heads.stream().map(head -> head.map(Head::hasRecord)))
                    .isEqualTo(IntStream.range(0, keys.size())
                            .mapToObj(i -> Optional.of(i < written))
                            .toList());
        }
    }

    private static ByteStore bytesOf(DynamoClient client) {
        return TypedStore.of(client.store("loaded", Codec.bytes(), Reconciler.siblings()))
                .writer()
                .store
                .bytes();
    }

    private static List<Put> puts(int count, int valueBytes) {
        long nowMillis = System.currentTimeMillis();
        return IntStream.range(0, count)
                .mapToObj(i -> new Put(
                        "k" + i,
                        new Write(
                                new byte[valueBytes],
                                Context.none(),
                                null,
                                new WriteId(nowMillis, i),
                                Attempt.FIRST,
                                0,
                                null)))
                .toList();
    }
}

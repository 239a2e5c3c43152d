package io.dynamo.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.dynamo.api.BulkWriteResult;
import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.WriteId;
import io.dynamo.client.mapping.ApiMapper;
import io.dynamo.client.mapping.CallProtocol;
import io.dynamo.client.proto.BulkRequest;
import io.dynamo.client.proto.BulkResponse;
import io.dynamo.client.proto.ReadOptions;
import io.dynamo.internal.Stores;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Sends batches of gets and puts to real nodes. */
@Tag("deep")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class BatchesIT {
    private final Clusters nodes = Clusters.open(3, "request.timeout", "10s");
    private final DynamoConfig config =
            DynamoConfig.of(Map.of("client.seeds", nodes.seed("a"), "client.timeout", "10s"));
    private final DynamoClient client = DynamoClient.connect(config);
    private final Connection connection = Connection.open(ClientSettings.read(config), true);
    private final Store<String> store = client.store("s", Codec.utf8(), Reconciler.siblings());

    @AfterAll
    void close() {
        connection.close();
        client.close();
        nodes.close();
    }

    @Test
    void putAll_keepsTheLastValueOfEachKey_andGetAllFindsIt() {
        Instant end = Instant.parse("2999-01-01T00:00:00Z");
        List<String> keys = IntStream.range(0, 1_500)
                .mapToObj(i -> "k" + (i % 100 == 99 ? i - 1 : i))
                .toList();

        assertThat(store.putAll(
                        IntStream.range(0, 1_500).mapToObj(i -> Map.entry(keys.get(i), "v" + i)),
                        Option.expiresAt(end)))
                .isEqualTo(new BulkWriteResult(1_500, Map.of()));

        assertThat(store.getAll(keys).reads()).hasSize(1_485).allSatisfy((key, read) -> {
            assertThat(read.siblings()).containsExactly("v" + keys.lastIndexOf(key));
            assertThat(read.expiresAt()).contains(end);
        });
    }

    @Test
    void putOfABatch_thatIsRepeatedAlone_countsOnce() {
        BulkRequest.Builder batch = puts("once");
        send("a", batch);
        store.put("once", "later", Option.w(3));

        store.put(
                "once",
                "v",
                Context.none(),
                Option.retryOf(ApiMapper.writeId(batch.getEntries(0).getId())));
        assertThat(store.get("once", Option.r(3)).siblings()).containsExactly("later");
    }

    @Test
    void invalidKey_failsAlone() {
        assertThat(send("a", puts("good", "", "x".repeat(2_000))))
                .extracting("notApplied")
                .containsExactly(false, true, true);
        assertThat(store.get("good").value()).contains("v");
    }

    @Test
    void values_thatDoNotFitIntoTheReply_areReadAlone() {
        Store<String> batched = Stores.batched(store);
        batched.put("large", "x".repeat(1 << 20), Context.none());

        assertThat(send("a", puts("large").setRead(ReadOptions.getDefaultInstance())))
                .extracting("done")
                .containsExactly(false);
        assertThat(batched.get("large").value().orElseThrow()).hasSize(1 << 20);
    }

    private static BulkRequest.Builder puts(String... keys) {
        BulkRequest.Builder batch = BulkRequest.newBuilder().setStore("s");
        for (String key : keys) {
            batch.addEntriesBuilder()
                    .setKey(key)
                    .setValue(ByteString.copyFromUtf8("v"))
                    .setSeen(ApiMapper.seen(Context.none()))
                    .setId(ApiMapper.writeId(new WriteId(System.currentTimeMillis(), key.hashCode())));
        }
        return batch;
    }

    private List<BulkResponse.Result> send(String node, BulkRequest.Builder batch) {
        var operation = new FailoverCall.Operation<>(
                "batch", CallProtocol.BULK, repeated -> batch.build(), null, Duration.ofSeconds(10), false);
        return connection
                .askMember(operation, node, BulkResponse::getRing)
                .join()
                .getResultsList();
    }
}

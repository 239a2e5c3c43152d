package io.dynamo.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoException;
import io.dynamo.api.LimitExceededException;
import io.dynamo.api.Outcome;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.client.mapping.ApiMapper;
import io.dynamo.client.mapping.ErrorMapper;
import io.dynamo.client.proto.KeyValueGrpc;
import io.dynamo.client.proto.PutRequest;
import io.grpc.ManagedChannel;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Writes values above {@code limits.value}: slightly, far, and above the largest message of a node. */
@Tag("deep")
class OversizedValueIT {

    private static final int LIMIT_BYTES = 3 << 20;
    private static final String LIMIT = "limits.value is " + LIMIT_BYTES;

    private static Clusters nodes;
    private static DynamoClient client;
    private static Store<byte[]> files;

    @BeforeAll
    static void open() {
        nodes = Clusters.open(1, "limits.value", "3MiB");
        client = Clusters.connect(nodes.seed("a"));
        files = client.store("files", Codec.bytes(), Reconciler.siblings());
    }

    @AfterAll
    static void close() {
        client.close();
        nodes.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {LIMIT_BYTES + 1, 15 << 20, 17 << 20})
    void javaClient_isRefusedOnEveryPath(int bytes) {
        byte[] value = new byte[bytes];
        List<ThrowingCallable> writes = List.of(
                () -> files.put("k", value),
                () -> files.put("k", value, Context.none()),
                () -> files.update("k", old -> Optional.of(value)));

        for (ThrowingCallable write : writes) {
            assertThatThrownBy(write).isInstanceOf(LimitExceededException.class).hasMessageContaining(LIMIT);
        }
        assertThatThrownBy(() -> files.putAll(Stream.of(Map.entry("k", value))))
                .isInstanceOfSatisfying(
                        DynamoException.class, e -> assertThat(e.outcome()).isEqualTo(Outcome.NOT_APPLIED))
                .hasMessageContaining(LIMIT);
        assertThatThrownBy(files.async().put("k", value).toCompletableFuture()::join)
                .cause()
                .isInstanceOf(LimitExceededException.class)
                .hasMessageContaining(LIMIT);
        assertThat(files.get("k").value()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {LIMIT_BYTES + 1, 15 << 20, 17 << 20})
    void otherClient_learnsThatNothingWasApplied_andKeepsItsConnection(int bytes) {
        ManagedChannel channel = nodes.channel("a");
        try {
            var service = KeyValueGrpc.newBlockingStub(channel).withDeadlineAfter(10, TimeUnit.SECONDS);
            Throwable thrown = catchThrowable(() -> service.put(put("k", bytes)));

            assertThat(thrown).hasMessageContaining(LIMIT);
            assertThat(ErrorMapper.outcome(ErrorMapper.failureOf(thrown))).isEqualTo(Outcome.NOT_APPLIED);
            assertThat(thrown.getMessage().contains("too large to be read")).isEqualTo(bytes > 2 * LIMIT_BYTES);
            assertThat(service.put(put("fits-" + bytes, LIMIT_BYTES)).getContext())
                    .isNotEmpty();
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void hugeKey_isRefusedByItsLimit() {
        assertThatThrownBy(() -> files.delete("k".repeat(17 << 20)))
                .isInstanceOf(LimitExceededException.class)
                .hasMessageContaining("limits.key");
    }

    private static PutRequest put(String key, int bytes) {
        return PutRequest.newBuilder()
                .setStore("files")
                .setKey(key)
                .setValue(ByteString.copyFrom(new byte[bytes]))
                .setSeen(ApiMapper.seen(Context.none()))
                .build();
    }
}

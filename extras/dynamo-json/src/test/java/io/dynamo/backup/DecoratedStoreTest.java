package io.dynamo.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.dynamo.api.Dynamo;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Store;
import io.dynamo.json.Counters;
import io.dynamo.json.Records;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An application may wrap the public interfaces, as it would for metrics or tracing. */
class DecoratedStoreTest {
    record Player(String name) {}

    @Test
    void decoratedStore_isRefusedWhenItIsOpened(@TempDir Path directory) throws IOException {
        try (DynamoNode node = DynamoNode.open(DynamoConfig.empty())) {
            Records<Player> players = Records.open(node, "players", new Player(""));
            players.put("alice", new Player("Alice"));
            Path file = directory.resolve("backup");
            Backup.of(node).writeTo(file);
            players.delete("alice");
            Dynamo decorated = decorate(
                    Dynamo.class,
                    node,
                    result -> result instanceof Store ? decorate(Store.class, result, r -> r) : result);

            for (ThrowingCallable use : List.<ThrowingCallable>of(
                    () -> Records.open(decorated, "players", new Player("")),
                    () -> Counters.open(decorated, "likes"),
                    () -> Backup.of(decorated).writeTo(OutputStream.nullOutputStream()),
                    () -> Restore.from(file).into(decorated))) {
                assertThatIllegalArgumentException()
                        .isThrownBy(use)
                        .withMessageContainingAll("without a wrapper", "DynamoObservations.enable(dynamo, registry)");
            }
            assertThat(players.get("alice")).isEmpty();
        }
    }

    @Test
    void proxyThatReturnsTheRealStores_isAccepted() {
        try (DynamoNode node = DynamoNode.open(DynamoConfig.empty())) {
            assertThat(Counters.open(decorate(Dynamo.class, node, result -> result), "likes")
                            .add("post", 1))
                    .isOne();
        }
    }

    private static <T> T decorate(Class<T> type, Object real, UnaryOperator<Object> results) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> results.apply(method.invoke(real, arguments))));
    }
}

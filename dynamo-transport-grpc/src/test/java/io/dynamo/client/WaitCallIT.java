package io.dynamo.client;

import static io.dynamo.testkit.ChildProcess.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.UnavailableException;
import io.dynamo.proto.Mode;
import io.dynamo.testkit.ChildProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the waits of a client, at two nodes that never answer one. */
class WaitCallIT {

    private static final Duration LONG = Duration.ofDays(1);

    private final ScriptedNode first = new ScriptedNode();
    private final ScriptedNode second = new ScriptedNode();
    private final Connection connection;

    WaitCallIT() throws IOException {
        first.ring(List.of(first, second));
        second.ring(List.of(first, second));
        connection = Connection.open(
                ClientSettings.read(DynamoConfig.of(Map.of("client.seeds", "127.0.0.1:" + first.port()))), true);
    }

    @AfterEach
    void close() {
        connection.close();
        first.close();
        second.close();
    }

    @Test
    @Tag("deep")
    void wait_withoutAnAnswer_asksNoOtherNode_andSuspectsNone() {
        assertFails(await(Duration.ofMillis(1)), "DEADLINE_EXCEEDED");

        assertThat(second.asked()).isZero();
        assertThat(connection.ring().nodesFor("s", "k", false).get(0).port()).isEqualTo(first.port());
    }

    @Test
    void wait_whoseNodeDies_endsAtOnce() {
        CompletableFuture<Context> wait = await(LONG);
        patiently("the wait").until(() -> first.asked() == 1);

        first.close();

        assertFails(wait, "wait: ");
    }

    private CompletableFuture<Context> await(Duration time) {
        return new RemoteByteStore(connection, "s", Mode.MODE_SIBLINGS, 0)
                .awaitChange("k", Context.none(), time.toNanos());
    }

    private static void assertFails(CompletableFuture<Context> wait, String reason) {
        assertThat(wait)
                .failsWithin(ChildProcess.MAX_WAIT)
                .withThrowableOfType(ExecutionException.class)
                .withCauseInstanceOf(UnavailableException.class)
                .withMessageContaining(reason);
    }
}

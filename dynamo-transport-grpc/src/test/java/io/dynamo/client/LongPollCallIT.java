package io.dynamo.client;

import static io.dynamo.testsupport.ChildProcess.patiently;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Reconciler;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.Store;
import io.dynamo.api.UnavailableException;
import io.dynamo.client.proto.OpenResponse;
import io.dynamo.proto.Mode;
import io.dynamo.spi.internal.TokenLayout;
import io.dynamo.testsupport.ChildProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the waits of a client. The two scripted nodes never answer a long poll. */
class LongPollCallIT {

    private static final Duration LONG = Duration.ofDays(1);
    private static final Duration BEFORE_THE_END = Duration.ofSeconds(20);

    private final ScriptedNode first = new ScriptedNode();
    private final ScriptedNode second = new ScriptedNode();
    private final Connection connection;

    LongPollCallIT() throws IOException {
        first.ring(List.of(first, second));
        second.ring(List.of(first, second));
        first.primaries(2);
        second.primaries(2);
        connection = connect(first.port());
    }

    private static Connection connect(int port) {
        return Connection.open(ClientSettings.read(DynamoConfig.of(Map.of("client.seeds", "127.0.0.1:" + port))), true);
    }

    @AfterEach
    void close() {
        connection.close();
        first.close();
        second.close();
    }

    @Test
    @Tag("deep")
    void shortWait_withoutAnAnswer_asksNoOtherNode_andSuspectsNone() {
        assertFails(await(Duration.ofMillis(1)), "DEADLINE_EXCEEDED");

        assertThat(second.asked()).isZero();
        assertThat(connection.router.nodesFor("s", "k", false).get(0).port()).isEqualTo(first.port());
    }

    @Test
    @Tag("deep")
    void longWait_atAnUnresponsivePrimary_alsoGoesToTheNext() {
        CompletableFuture<Context> wait = await(LONG);

        patiently("both waits").until(() -> first.asked() == 1 && second.asked() == 1);
        assertThat(wait).isNotDone();
    }

    @Test
    void groupWait_goesToTheNodeOfItsRank() {
        var wait = new RemoteByteStore(connection, "s", Mode.MODE_SIBLINGS, OpenResponse.getDefaultInstance(), true)
                .awaitGroup("{g}", 1, 0, LONG.toNanos());

        patiently("the long poll").until(() -> second.asked() == 1);
        assertThat(first.asked()).isZero();
        assertThat(wait).isNotDone();
    }

    @Test
    void groupWait_atARealNode_announcesAPut_andEndsWithACancel() {
        try (Clusters node = Clusters.open(1, "request.timeout", "10s")) {
            Store<String> store = node.cluster().node("a").store("s", Codec.utf8(), Reconciler.siblings());
            Connection client = connect(node.port("a"));
            try {
                var remote =
                        new RemoteByteStore(client, "s", Mode.MODE_SIBLINGS, OpenResponse.getDefaultInstance(), true);
                long nanos = Duration.ofSeconds(100).toNanos();
                var start = remote.awaitGroup("{g}", 1, 0, nanos).join();
                assertThat(start.isReset()).isTrue();
                store.put("{g}1", "v");
                Context read = store.get("{g}1").context();

                var changes = remote.awaitGroup("{g}", 1, start.cursor(), nanos).join();
                assertThat(changes.contexts()).containsOnlyKeys("{g}1");
                assertThat(TokenLayout.haveSameVersions(changes.contexts().get("{g}1"), read))
                        .isTrue();
                assertThat(remote.getAnnounced("{g}1", read, RequestOptions.NONE, nanos)
                                .join()
                                .values())
                        .hasSize(1);
                assertThatThrownBy(remote.getAnnounced("{g}2", read, RequestOptions.NONE, nanos)::join)
                        .hasMessageContaining("not valid for s/{g}2");
                assertThatThrownBy(remote.awaitGroup("{g", 0, 0, nanos)::join)
                        .hasMessageContaining("must begin with a group");

                var held = remote.awaitGroup("{g}", 1, changes.cursor(), nanos);
                patiently("the wait").until(() -> node.waits() == 1);
                held.cancel(false);
                patiently("the cancel").atMost(BEFORE_THE_END).until(() -> node.waits() == 0);
            } finally {
                client.close();
            }
        }
    }

    @Test
    void wait_whoseNodeDies_endsAtOnce() {
        CompletableFuture<Context> wait = await(LONG);
        patiently("the wait").until(() -> first.asked() == 1);
        int port = first.port();

        first.close();

        assertFails(wait, "long poll at 127.0.0.1:" + port);
    }

    @Test
    @Tag("deep")
    void waits_atARealNode_endWithAPut_aCancel_andTheEndOfTheClientOrNode() {
        try (Clusters node = Clusters.open(1, "request.timeout", "10s")) {
            Store<String> store = node.cluster().node("a").store("s", Codec.utf8(), Reconciler.siblings());
            Connection staying = connect(node.port("a"));
            Connection leaving = connect(node.port("a"));
            try {
                Context seen = store.get("k").context();
                CompletableFuture<Context> woken = held(node, staying, seen);
                Context written = store.put("k", "v", seen).context();
                assertThat(woken.join()).isNotEqualTo(seen);

                held(node, staying, written).cancel(false);
                patiently("the cancel").atMost(BEFORE_THE_END).until(() -> node.waits() == 0);

                CompletableFuture<Context> left = held(node, leaving, written);
                leaving.close();
                assertFails(left, "long poll at ");
                patiently("the end of the stream").atMost(BEFORE_THE_END).until(() -> node.waits() == 0);

                CompletableFuture<Context> last = held(node, staying, written);
                node.cluster().node("a").close();
                patiently("the stop").atMost(BEFORE_THE_END).until(last::isDone);
            } finally {
                staying.close();
                leaving.close();
            }
        }
    }

    private static CompletableFuture<Context> held(Clusters node, Connection client, Context seen) {
        CompletableFuture<Context> wait = new RemoteByteStore(
                        client, "s", Mode.MODE_SIBLINGS, OpenResponse.getDefaultInstance(), true)
                .awaitChange("k", seen, BEFORE_THE_END.plusSeconds(9).toNanos());
        patiently("the wait").until(() -> node.waits() == 1);
        return wait;
    }

    private CompletableFuture<Context> await(Duration time) {
        return new RemoteByteStore(connection, "s", Mode.MODE_SIBLINGS, OpenResponse.getDefaultInstance(), true)
                .awaitChange("k", Context.none(), time.toNanos());
    }

    private static void assertFails(CompletableFuture<?> wait, String reason) {
        assertThat(wait)
                .failsWithin(ChildProcess.MAX_WAIT)
                .withThrowableOfType(ExecutionException.class)
                .withCauseInstanceOf(UnavailableException.class)
                .withMessageContaining(reason);
    }
}

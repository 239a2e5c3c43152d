package io.dynamo.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoException;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.client.ScriptedNode.Answer;
import io.dynamo.client.proto.GetRequest;
import io.dynamo.client.proto.GetResponse;
import io.dynamo.client.proto.KeyValueGrpc;
import io.dynamo.spi.Address;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests which requests avoid a slow node. Three of four primaries are in the client's zone, and a failover takes 15 s. */
class SlowNodeIT {

    private final List<ScriptedNode> nodes = new ArrayList<>();
    private DynamoClient client;
    private Store<String> store;
    private Channels channels;

    @BeforeEach
    void open() throws IOException {
        for (int i = 0; i < 4; i++) {
            nodes.add(new ScriptedNode());
            nodes.get(i).zone(i < 3 ? "eu" : "us");
        }
        nodes.forEach(node -> node.ring(nodes));
        nodes.forEach(node -> node.primaries(4));
        client = DynamoClient.connect(DynamoConfig.empty()
                .with("client.seeds", "127.0.0.1:" + nodes.get(0).port())
                .with("client.zone", "eu")
                .with("client.timeout", "60s"));
        Clusters.delayFailover(client);
        store = client.store("s", Codec.utf8(), Reconciler.siblings());
        channels = client.connection.ring.channels;
    }

    @AfterEach
    void close() {
        Clusters.closeWithoutWaiting(client);
        nodes.forEach(ScriptedNode::close);
    }

    private Address address(int node) {
        return new Address("127.0.0.1", nodes.get(node).port());
    }

    private void markForGood(int node) {
        channels.slowNodes.markSlow(
                address(node), System.nanoTime() + Duration.ofHours(1).toNanos());
    }

    private int asked() {
        return nodes.stream().mapToInt(ScriptedNode::asked).sum();
    }

    private static void settles(Callable<Boolean> condition) {
        await().pollInterval(Duration.ofMillis(5)).during(Duration.ofMillis(60)).until(condition);
    }

    /** Starts a get that is overdue after 10 ms. */
    private CompletableFuture<?> get() {
        channels.slowNodes.addLatency(false, 1);
        return store.async().get("k").toCompletableFuture();
    }

    @Test
    void getsAndWritesOfSiblings_avoidASlowNode() {
        markForGood(0);

        store.put("k", "blind", Context.none());
        store.update("k", old -> Optional.of("updated"));

        assertThat(nodes.get(0).asked()).isZero();
        assertThat(nodes.get(1).puts().size() + nodes.get(2).puts().size()).isEqualTo(2);
    }

    @Test
    void lastWriteWins_staysWithTheFirstPrimary_alsoWithAContext() {
        Store<String> last = client.store("last", Codec.utf8(), Reconciler.lastWriteWins());
        markForGood(0);

        last.put("k", "blind", Context.none());
        last.put("k", "replaced");

        assertThat(nodes.get(0).puts()).hasSize(2);
    }

    private void pauseTwice(int node) {
        markForGood(node);
        long laterNanos = System.nanoTime() + Duration.ofHours(1).toNanos();
        channels.slowNodes.recordLongPause(address(node), laterNanos, true);
        channels.slowNodes.recordLongPause(address(node), laterNanos, true);
    }

    private Address first(boolean rotates) {
        return client.connection.router.nodesFor("s", "k", rotates).get(0);
    }

    @Test
    void probes_findTwoLongPauses_withoutACall() {
        channels.slowNodes.addLatency(false, 1);
        nodes.get(0).answer(Answer.FROZEN);
        channels.markSlow(address(0));
        settles(() -> channels.slowNodes.hasLongPause(address(0), System.nanoTime()));
        assertThat(first(false)).isEqualTo(address(0));
        nodes.get(0).answer(Answer.WELL);
        settles(() -> nodes.get(0).answeredProbes() > 1);

        nodes.get(0).answer(Answer.FROZEN);

        settles(() -> first(false).equals(address(1)));
        assertThat(asked()).isZero();
    }

    @Test
    @Tag("deep")
    void distantNode_recovers_afterOneProbe() {
        channels.slowNodes.addLatency(false, 1);
        nodes.get(0).delayProbes(110);

        channels.markSlow(address(0));

        settles(() -> nodes.get(0).answeredProbes() == 1 && !channels.slowNodes.isSlow(address(0), System.nanoTime()));
    }

    @Test
    void nodeThatHasLeft_isNotProbed() {
        channels.keepOnly(List.of(address(1)));

        channels.suspect(address(0));

        assertThat(channels.slowNodes.isEmpty()).isTrue();
    }

    @Test
    void blindPut_readsFirst_alsoIfTheFirstPrimaryIsDownAndTheSecondPauses() {
        pauseTwice(1);
        assertThat(client.connection.router.hasPausedCoordinator("s", "k")).isFalse();

        nodes.get(0).answer(Answer.FROZEN);
        channels.suspect(address(0));

        assertThat(client.connection.router.hasPausedCoordinator("s", "k")).isTrue();
    }

    @Test
    void blindPut_thatHasMoved_carriesTheContextOfARead() {
        Store<String> last = client.store("last", Codec.utf8(), Reconciler.lastWriteWins());
        pauseTwice(0);

        last.put("k", "blind", Context.none());

        assertThat(nodes.get(0).asked()).isZero();
        assertThat(nodes.get(1).puts())
                .singleElement()
                .matches(put -> put.getSeen().getContext().toStringUtf8().equals("seen"));
    }

    @Test
    void blindPut_whoseReadFails_isStillWritten() {
        Store<String> last = client.store("last", Codec.utf8(), Reconciler.lastWriteWins());
        pauseTwice(0);
        nodes.forEach(node -> node.answer(Answer.LIMIT));
        nodes.get(1).answerOnce(Answer.NOT_APPLIED);

        assertThatThrownBy(() -> last.put("k", "blind", Context.none())).isInstanceOf(DynamoException.class);

        assertThat(nodes.get(1).puts()).hasSize(1);
    }

    @Test
    void blindPut_whoseReadFails_doesNotWaitForANodeThatIsDown() {
        Store<String> last = client.store("last", Codec.utf8(), Reconciler.lastWriteWins());
        pauseTwice(0);
        nodes.forEach(node -> node.answer(Answer.CLOSED));
        nodes.get(0).answer(Answer.FROZEN);
        channels.suspect(address(0));

        var unused = last.async().put("k", "blind", Context.none());

        await().pollInterval(Duration.ofMillis(5))
                .until(() -> nodes.get(1).puts().size() == 1);
    }

    @Test
    void zone_isLeftOnlyIfItHasNoHealthyPrimary() {
        pauseTwice(0);
        pauseTwice(1);
        assertThat(List.of(first(true), first(false))).containsOnly(address(2));

        try (DynamoClient inUs = DynamoClient.connect(
                Clusters.clientConfig("127.0.0.1:" + nodes.get(0).port()).with("client.zone", "us"))) {
            channels = inUs.connection.ring.channels;
            markForGood(3);
            assertThat(inUs.connection.router.nodesFor("s", "k", true)).startsWith(address(3));
            pauseTwice(3);
            assertThat(inUs.connection.router.nodesFor("s", "k", true)).endsWith(address(3));
            assertThat(inUs.connection.router.anyNodes()).endsWith(address(3));
        }
    }

    @Test
    void slowNode_comesBeforeUnresponsiveAndDistantOnes() {
        markForGood(0);
        for (int node : List.of(1, 2)) {
            nodes.get(node).answer(Answer.FROZEN);
            channels.suspect(address(node));
        }

        store.put("k", "v", Context.none());

        assertThat(nodes.get(0).puts()).hasSize(1);
    }

    @Test
    @Tag("deep")
    void overdueWrite_marksItsNode_andIsNotRetried() {
        Store<String> last = client.store("last", Codec.utf8(), Reconciler.lastWriteWins());
        last.put("first", "v", Context.none());
        settles(() -> channels.slowNodes.overdueNanos(true) < Long.MAX_VALUE);
        nodes.get(0).answer(Answer.SILENCE);

        var unused = last.async().put("k", "v", Context.none());

        settles(() -> channels.slowNodes.isSlow(address(0), System.nanoTime()) && asked() == 2);
    }

    @Test
    void overdueGet_asksOneMorePrimary() {
        nodes.forEach(node -> node.answer(Answer.SILENCE));

        var unused = get();

        settles(() -> asked() == 2);
    }

    @Test
    void overdueGet_asksNoPrimaryThatIsSlowOrDistant() {
        nodes.forEach(node -> node.answer(Answer.SILENCE));
        List.of(0, 1, 2).forEach(this::markForGood);

        var unused = get();

        settles(() -> asked() == 1);
    }

    /** Starts a get at node 0, whichever primary's turn it is. */
    private CompletableFuture<FailoverCall.Answered<GetResponse>> getAtFirstNode(Duration timeout) {
        channels.slowNodes.addLatency(false, 1);
        var get = new FailoverCall.Operation<>(
                "get",
                KeyValueGrpc.getGetMethod(),
                again -> GetRequest.getDefaultInstance(),
                null,
                timeout,
                FailoverCall.Hedge.SOON);
        Route route = client.connection.router.route("s", "k", false);
        return new FailoverCall<>(
                        get,
                        new Calls(channels, 1 << 20),
                        route,
                        client.connection.ring.currentRing().local(),
                        false)
                .start();
    }

    @Test
    void secondPrimaryRefuses_theGetKeepsWaitingAtTheFirst() {
        nodes.get(0).answer(Answer.AFTER_THE_OTHERS);
        nodes.get(1).answer(Answer.OVERLOADED);

        var get = getAtFirstNode(Duration.ofMinutes(1));
        settles(() -> asked() == 2);
        nodes.get(0).release();

        assertThat(get.join().by()).isEqualTo(address(0));
    }

    @Test
    @Tag("deep")
    void frozenNode_becomesSuspect_thoughAnotherPrimaryHasAnsweredTheGet() {
        nodes.get(0).answer(Answer.FROZEN);

        assertThat(getAtFirstNode(Duration.ofSeconds(4)).join().by()).isEqualTo(address(1));

        settles(() -> channels.isDown(address(0)));
    }
}

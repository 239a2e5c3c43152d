package io.dynamo.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.client.ScriptedNode.Answer;
import io.dynamo.spi.Address;
import io.dynamo.transport.grpc.CapturedLog;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests which nodes a client with {@code client.zone} asks. In the preference list, us and eu alternate. */
@Tag("deep")
class ClientZoneIT {

    private static final Option SOON = Option.timeout(Duration.ofMillis(1_600));

    private final List<ScriptedNode> nodes = new ArrayList<>();
    private final List<ScriptedNode> us = new ArrayList<>();
    private final List<ScriptedNode> eu = new ArrayList<>();
    private DynamoClient client;

    @BeforeEach
    void open() throws IOException {
        for (int i = 0; i < 6; i++) {
            ScriptedNode node = new ScriptedNode();
            node.zone(i % 2 == 0 ? "us" : "eu");
            (i % 2 == 0 ? us : eu).add(node);
            nodes.add(node);
        }
        nodes.forEach(node -> node.ring(nodes));
    }

    @AfterEach
    void close() {
        client.close();
        nodes.forEach(ScriptedNode::close);
    }

    private Store<String> connect(String zone, int primaries) {
        nodes.forEach(node -> node.primaries(primaries));
        client = DynamoClient.connect(DynamoConfig.empty()
                .with("client.seeds", "127.0.0.1:" + us.get(0).port())
                .with("client.zone", zone)
                .with("client.refresh", "1h")
                .with("client.timeout", "60s"));
        Clusters.delayFailover(client);
        return client.store("s", Codec.utf8(), Reconciler.lastWriteWins());
    }

    private static int asked(List<ScriptedNode> zone) {
        return zone.stream().mapToInt(ScriptedNode::asked).sum();
    }

    /** Returns the positions in the preference list of the nodes that the client would ask. */
    private List<Integer> order(boolean isGet) {
        List<Integer> ports = nodes.stream().map(ScriptedNode::port).toList();
        return client.connection.router.nodesFor("s", "k", isGet).stream()
                .map(Address::port)
                .map(ports::indexOf)
                .toList();
    }

    @Test
    void everyKindOfRequest_staysInTheZone_andWritesGoToItsFirstPrimary() {
        Store<String> store = connect("eu", 6);

        for (int i = 0; i < 10; i++) {
            store.put("k", "v", store.get("k").context());
            store.update("k", old -> Optional.of("w"));
            store.getAll(List.of("k", "l"));
            store.putAll(Stream.of(Map.entry("k", "v")));
            assertThat(store.scan("")).isEmpty();
            assertThat(store.scan("{group}")).isEmpty();
        }

        assertThat(asked(us)).isZero();
        assertThat(eu.get(0).puts()).hasSize(30);
    }

    @Test
    void distantPrimaries_comeBeforeLocalNodesThatAreNoPrimaries() {
        connect("eu", 3);

        assertThat(order(false)).containsExactly(1, 0, 2, 3, 5, 4);
    }

    @Test
    void gets_takeTurnsAmongTheLocalPrimaries() {
        connect("eu", 4);
        Set<Integer> first = new HashSet<>();

        await().during(Duration.ofMillis(500)).until(() -> {
            first.add(order(true).get(0));
            return first.containsAll(List.of(1, 3));
        });

        assertThat(first).containsOnly(1, 3);
    }

    @Test
    void zoneWithoutMembers_isLogged_andChangesNoOrder() {
        try (CapturedLog log = new CapturedLog("io.dynamo.client")) {
            connect("EU", 6);

            assertThat(log.warnings())
                    .anyMatch(line -> line.startsWith("client.zone = EU,") && line.endsWith("[us, eu]"));
            assertThat(order(false)).isSorted();
        }
    }

    @Test
    void deadNodes_areReplacedWithinTheZone_untilItHasNone() {
        Store<String> store = connect("eu", 6);

        for (ScriptedNode node : eu) {
            store.put("k", "v", Context.none());
            assertThat(node.puts()).hasSize(1);
            node.close();
        }
        store.put("last", "v", Context.none());

        assertThat(us.get(0).puts()).extracting("key").containsExactly("last");
    }

    @Test
    void unresponsiveZone_delaysOneRequestForEachNode_andIsUsedAgainWhenItAnswers() {
        Store<String> store = connect("eu", 6);
        eu.forEach(node -> node.answer(Answer.FROZEN));

        for (int i = 1; i <= eu.size(); i++) {
            store.put("k", "v", Context.none(), SOON);
            assertThat(asked(eu)).isEqualTo(i);
        }
        await().until(() -> eu.get(0).ignoredProbes() > 0);
        store.put("k", "v", Context.none(), SOON);
        assertThat(asked(eu)).isEqualTo(eu.size());

        eu.forEach(ScriptedNode::release);
        await().until(() -> {
            store.put("k", "v", Context.none());
            return asked(eu) > eu.size();
        });
    }

    @Test
    void unresponsiveNode_whileTheOtherZoneIsCutOff_isReplacedWithinTheZone() {
        Store<String> store = connect("eu", 6);
        us.forEach(node -> node.answer(Answer.FROZEN));
        eu.get(0).answer(Answer.FROZEN);

        store.put("k", "v", Context.none(), SOON);

        assertThat(eu.get(1).puts()).hasSize(1);
    }

    @Test
    void clientThatOnlyScans_leavesAnUnresponsiveZoneToo() {
        Store<String> store = connect("eu", 6);
        eu.forEach(node -> node.answer(Answer.FROZEN));

        for (int i = 0; i < eu.size(); i++) {
            assertThat(store.scan("", SOON)).isEmpty();
        }
        int asked = asked(eu);

        assertThat(store.scan("", SOON)).isEmpty();
        assertThat(asked(eu)).isEqualTo(asked);
    }
}

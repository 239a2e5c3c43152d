package io.dynamo.core.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertTimeout;

import io.dynamo.api.Codec;
import io.dynamo.api.ConfigException;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.InvalidContextException;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Option;
import io.dynamo.api.ReadResult;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.WriteResult;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class LocalClusterTest {

    private static final DynamoConfig PATIENT = DynamoConfig.empty().with("request.timeout", "10s");

    @Test
    void put_onOneNode_isReadOnAnother() {
        try (LocalCluster cluster = DynamoNode.local(3, PATIENT)) {
            Store<String> a = cluster.node("a").store("notes", Codec.utf8(), Reconciler.siblings());
            Store<String> b = cluster.node("B").store("notes", Codec.utf8(), Reconciler.siblings());

            WriteResult writeResult = a.put("k", "one", Context.none(), Option.trace());
            ReadResult<String> result = b.get("k", Option.trace());

            assertThat(result.value()).contains("one");
            assertThat(writeResult.acknowledged()).hasSizeGreaterThanOrEqualTo(2);
            a.put("k", "two", writeResult.context());
            assertThat(b.get("k").value()).contains("two");
            b.delete("k", b.get("k").context());
            assertThat(a.get("k").value()).isEmpty();
        }
    }

    @Test
    @Tag("deep")
    void restart_ofTooFewNodesForAQuorum_doesNotWaitUntilTheyServe() {
        try (LocalCluster cluster = DynamoNode.local(3, PATIENT)) {
            List.of("a", "b", "c").forEach(cluster::kill);

            // A wait would last 10 seconds.
            DynamoNode first = assertTimeout(Duration.ofSeconds(9), () -> cluster.restart("a"));

            assertThat(first.health().serving()).isFalse();
        }
    }

    @Test
    void nodesInMemory_shareTheHeap() {
        try (LocalCluster cluster = DynamoNode.local(3, PATIENT)) {
            long all = cluster.nodes().stream()
                    .mapToLong(node -> ((EmbeddedNode) node).storageStats().getOrDefault("bytes.max", 0L))
                    .sum();
            assertThat(all)
                    .isPositive()
                    .isLessThanOrEqualTo(Runtime.getRuntime().maxMemory() / 4);
        }
    }

    @Test
    void local_nonNumericPort_isRefusedByTheConfiguration() {
        DynamoConfig config = DynamoConfig.empty()
                .with("transport.type", "nonesuch")
                .with("transport.nonesuch.port", "x")
                .with("quorum.n", "many");
        assertThatThrownBy(() -> DynamoNode.local(3, config))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("transport.type = nonesuch", "quorum.n = many");
    }

    @Test
    void contextToken_isValidOnAllNodesOfItsCluster_andInNoOther() {
        try (LocalCluster one = DynamoNode.local(2, PATIENT);
                LocalCluster other = DynamoNode.local(1, PATIENT)) {
            Context token =
                    Context.fromToken(notes(one.node("a")).get("k").context().toToken());

            notes(one.node("b")).put("k", "value", token);
            assertThatThrownBy(() -> notes(other.node("a")).put("k", "value", token))
                    .isInstanceOf(InvalidContextException.class);
        }
    }

    private static Store<String> notes(DynamoNode node) {
        return node.store("notes", Codec.utf8(), Reconciler.siblings());
    }
}

package io.dynamo.tests.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Context;
import io.dynamo.api.Option;
import io.dynamo.api.QuorumException;
import io.dynamo.api.ReadResult;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaResponse;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.spi.Durability;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.WriteBatch;
import io.dynamo.tests.scripted.TestCluster;
import io.dynamo.tests.scripted.TestNetwork.Sent;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A replica sends a large record only if its versions differ from the coordinator's (ADR 0007). */
class LargeReadTest {

    private static final String OLD = "o".repeat(4 << 10);
    private static final String NEW = "n".repeat(4 << 10);

    private final TestCluster cluster = TestCluster.of(3, "cache.bytes", "0B");
    private final Context seen =
            cluster.text("a").put("k", OLD, Context.none(), Option.w(3)).context();

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void equalReplicas_sendNoValue_andAreNotRepaired() {
        ReadResult<String> read = readAll();

        assertThat(read.siblings()).containsExactly(OLD);
        assertThat(read.trace().toString()).contains("b -> a ANSWER: VALUE", "c -> a ANSWER: VALUE");
        assertThat(sendersOfValues()).isEmpty();
        assertThat(cluster.network.sent(PutReplicaRequest.class)).isEmpty();
    }

    @Test
    void smallValue_isReadWithoutADigest() {
        cluster.text("a").put("k", "small", seen, Option.w(3));

        assertThat(readAll().siblings()).containsExactly("small");
        assertThat(cluster.network.sent(GetReplicaRequest.class))
                .hasSize(2)
                .allMatch(sent -> ((GetReplicaRequest) sent.message()).known().isEmpty());
    }

    @Test
    void staleReplicas_areRepaired() {
        writeOnlyTo("a", seen);

        assertThat(readAll().siblings()).containsExactly(NEW);
        assertThat(cluster.network.sent(PutReplicaRequest.class))
                .extracting(Sent::to)
                .containsExactlyInAnyOrder("b", "c");
    }

    @Test
    void newerReplica_sendsItsValue_andALaterAnswerWithoutOneIsStillStale() {
        writeOnlyTo("b", seen);
        cluster.network.slow(sent -> sent.from().equals("c"), 1_000_000);

        assertThat(readAll().siblings()).containsExactly(NEW);
        assertThat(sendersOfValues()).containsExactly("b");
        assertThat(cluster.node("a").stats().repairs()).isEqualTo(2);
    }

    @Test
    void replicaWithOneMoreSibling_sendsBoth() {
        writeOnlyTo("b", Context.none());

        assertThat(readAll().siblings()).containsExactlyInAnyOrder(OLD, NEW);
    }

    @Test
    void replicaWithADamagedValue_doesNotCount() {
        var record = cluster.engine("b").entries(KeySpace.RECORDS).get(0);
        byte[] flipped = record.getValue().clone();
        flipped[flipped.length / 2] ^= 4;
        cluster.engine("b")
                .write(new WriteBatch().put(KeySpace.RECORDS, record.getKey(), flipped), Durability.SYNC, e -> {});

        assertThatThrownBy(this::readAll).isInstanceOf(QuorumException.class).hasMessageContaining("is corrupt");
    }

    private void writeOnlyTo(String node, Context context) {
        cluster.network.lose(sent -> sent.is(PutReplicaRequest.class));
        cluster.text(node).put("k", NEW, context, Option.w(1));
        cluster.network.heal();
    }

    private ReadResult<String> readAll() {
        cluster.network.forget();
        return cluster.text("a").get("k", Option.r(3), Option.trace());
    }

    private List<String> sendersOfValues() {
        return cluster.network.sent(GetReplicaResponse.class).stream()
                .filter(sent -> ((GetReplicaResponse) sent.message()).set().hasValue())
                .map(Sent::from)
                .toList();
    }
}

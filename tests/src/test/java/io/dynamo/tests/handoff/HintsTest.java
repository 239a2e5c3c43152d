package io.dynamo.tests.handoff;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.WriteId;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.Actor;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.Dot;
import io.dynamo.core.versioning.Version;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaResponse;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaResponse;
import io.dynamo.core.wire.ReplicaProtocol.Rejection;
import io.dynamo.spi.Durability;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.WriteBatch;
import io.dynamo.tests.scripted.TestCluster;
import io.dynamo.tests.scripted.TestNetwork;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A fallback stores hints up to a limit, and refuses those that it must not store (Dynamo §4.6; traps T19). */
public class HintsTest {

    private static final Duration MOMENT = Duration.ofMillis(10);

    public static byte[] bytes(String key) {
        return key.getBytes(StandardCharsets.UTF_8);
    }

    /** Returns a write by a unique actor with the given number. */
    public static VersionSet write(int number, String value) {
        Dot dot = new Dot(new Actor(7, 7, 7), number);
        Version version =
                new Version(dot, number, 0, new WriteId(1_000, number), value.getBytes(StandardCharsets.UTF_8));
        return VersionSet.of(CausalContext.EMPTY.with(dot), List.of(version));
    }

    public static PutReplicaRequest hint(String key, VersionSet set, String... targets) {
        return new PutReplicaRequest("notes", bytes(key), set, false, CausalContext.EMPTY, List.of(targets));
    }

    private static Rejection rejection(TestCluster cluster) {
        assertThat(cluster.network.sent(PutReplicaResponse.class)).isEmpty();
        List<TestNetwork.Sent> sent = cluster.network.sent(Rejection.class);
        assertThat(sent).hasSize(1);
        return (Rejection) sent.get(0).message();
    }

    @Test
    void fallback_storesAHintApartFromItsRecords_andAcknowledgesOnceDurable() {
        try (TestCluster cluster = TestCluster.of(4)) {
            String key = cluster.keyNotOn("d", 3);
            cluster.engine("d").holdsWrites = true;

            cluster.inject("a", "d", hint(key, write(1, "one"), "c"));

            assertThat(cluster.network.sent(PutReplicaResponse.class)).isEmpty();
            cluster.engine("d").releaseWrites();
            cluster.time.run(MOMENT);
            assertThat(cluster.network.sent(PutReplicaResponse.class)).hasSize(1);
            assertThat(cluster.engine("d").entries(KeySpace.RECORDS)).isEmpty();
            assertThat(cluster.engine("d").entries(KeySpace.HINTS)).hasSize(1);
            assertThat(cluster.engine("d").askedFor).last().isEqualTo(Durability.SYNC);
            assertThat(cluster.hints("d").count()).isEqualTo(1);
            assertThat(cluster.hints("d").byTarget().get("c").count()).isEqualTo(1);
        }
    }

    @Test
    void readOfAFallback_findsTheHint() {
        try (TestCluster cluster = TestCluster.of(4)) {
            String key = cluster.keyNotOn("d", 3);
            cluster.inject("a", "d", hint(key, write(1, "one"), "c"));

            cluster.inject("a", "d", new GetReplicaRequest("notes", bytes(key)));

            assertThat(cluster.network.sent(GetReplicaResponse.class))
                    .extracting(sent -> ((GetReplicaResponse) sent.message()).set())
                    .containsExactly(write(1, "one"));
        }
    }

    @Test
    void severalWritesOfOneKey_areOneHint_forAllTheirTargets() {
        try (TestCluster cluster = TestCluster.of(4)) {
            String key = cluster.keyNotOn("d", 3);

            cluster.inject("a", "d", hint(key, write(1, "one"), "c"));
            cluster.inject("a", "d", hint(key, write(2, "two"), "b", "c"));
            long before = cluster.hints("d").bytes();
            cluster.inject("a", "d", hint(key, write(2, "two"), "c"));

            assertThat(cluster.hints("d").count()).isEqualTo(1);
            assertThat(cluster.hints("d").byTarget()).containsOnlyKeys("b", "c");
            assertThat(cluster.hints("d").bytes()).as("nothing new").isEqualTo(before);
            assertThat(cluster.network.sent(PutReplicaResponse.class)).hasSize(3);
        }
    }

    @Test
    void write_forAnotherPlacement_isRejected() {
        try (TestCluster cluster = TestCluster.of(4)) {
            String key = cluster.keyNotOn("d", 3);

            cluster.inject("a", "d", hint(key, write(1, "one")));

            assertThat(rejection(cluster).reason()).isEqualTo(Rejection.Reason.OTHER_PLACEMENT);
            cluster.inject("a", "b", hint(key, write(1, "one"), "c"));
            assertThat(cluster.network.sent(Rejection.class)).hasSize(2);
            cluster.inject("a", "d", hint(key, write(1, "one"), "c", "d"));
            assertThat(cluster.network.sent(Rejection.class))
                    .as("d is no primary")
                    .hasSize(3);
            assertThat(cluster.network.sent(PutReplicaResponse.class)).isEmpty();
            for (String id : List.of("b", "d")) {
                assertThat(cluster.engine(id).entries(KeySpace.RECORDS)).isEmpty();
                assertThat(cluster.engine(id).entries(KeySpace.HINTS)).isEmpty();
            }
        }
    }

    @Test
    void atTheCap_aHintIsRefused_andNothingIsDropped() {
        try (TestCluster cluster = TestCluster.of(4, "hints.bytes", "250B")) {
            String key = cluster.keyNotOn("d", 3);
            cluster.inject("a", "d", hint(key, write(1, "x".repeat(100)), "c"));
            assertThat(cluster.network.sent(PutReplicaResponse.class)).hasSize(1);

            cluster.inject("a", "d", hint(key, write(2, "y".repeat(100)), "c"));

            assertThat(cluster.network.sent(PutReplicaResponse.class)).hasSize(1);
            assertThat(cluster.network.sent(Rejection.class))
                    .extracting(sent -> ((Rejection) sent.message()).reason())
                    .containsExactly(Rejection.Reason.HINTS_FULL);
            assertThat(cluster.hints("d").refused()).isEqualTo(1);
            assertThat(cluster.hints("d").bytes()).isBetween(100L, 250L).isEqualTo(onDisk(cluster));
        }
    }

    /** Returns the bytes of keys and values, as the limit counts them. */
    private static long onDisk(TestCluster cluster) {
        return cluster.engine("d").entries(KeySpace.HINTS).stream()
                .mapToLong(entry -> entry.getKey().length + entry.getValue().length)
                .sum();
    }

    @Test
    void hintLimitOfZero_refusesAllHints() {
        try (TestCluster cluster = TestCluster.of(4, "hints.bytes", "0B")) {
            cluster.inject("a", "d", hint(cluster.keyNotOn("d", 3), write(1, "one"), "c"));

            assertThat(rejection(cluster).reason()).isEqualTo(Rejection.Reason.HINTS_FULL);
        }
    }

    @Test
    void failedCommit_freesItsSpace_andIsNotAcknowledged() {
        try (TestCluster cluster = TestCluster.of(4)) {
            String key = cluster.keyNotOn("d", 3);
            cluster.inject("a", "d", hint(key, write(1, "one"), "c"));
            Object before = cluster.hints("d");
            cluster.engine("d").failsWrites = true;

            cluster.inject("a", "d", hint(key, write(2, "two"), "b"));
            cluster.inject("a", "d", hint(cluster.keyNextTo(key), write(3, "three"), "b"));

            assertThat(cluster.network.sent(PutReplicaResponse.class)).hasSize(1);
            assertThat(cluster.hints("d").bytes()).isEqualTo(onDisk(cluster));
            assertThat(cluster.hints("d").byTarget().get("b").count()).isZero();
            cluster.engine("d").failsWrites = false;
            assertThat(cluster.hints("d"))
                    .usingRecursiveComparison()
                    .ignoringFields("byTarget")
                    .isEqualTo(before);
        }
    }

    @Test
    void hintsOfAnEarlierIncarnation_areCountedAgain() {
        try (TestCluster cluster = TestCluster.of(4)) {
            String first = cluster.keyNotOn("d", 3);
            cluster.inject("a", "d", hint(first, write(1, "one"), "b", "c"));
            cluster.inject("a", "d", hint(cluster.keyNextTo(first), write(2, "two"), "c"));
            Object before = cluster.hints("d");

            cluster.restart("d");

            assertThat(cluster.hints("d")).isEqualTo(before);
            assertThat(cluster.hints("d").byTarget().get("c").oldestMillis()).isPositive();
        }
    }

    @Test
    void damagedHint_staysAndIsCounted_andIsNeverNotFound() {
        try (TestCluster cluster = TestCluster.of(4)) {
            String key = cluster.keyNotOn("d", 3);
            cluster.engine("d")
                    .write(
                            new WriteBatch()
                                    .put(
                                            KeySpace.HINTS,
                                            StoredKey.of("notes", bytes(key), 256)
                                                    .bytes(),
                                            new byte[] {1, 2}),
                            Durability.SYNC,
                            failure -> {});
            cluster.restart("d");

            cluster.inject("a", "d", new GetReplicaRequest("notes", bytes(key)));

            assertThat(cluster.hints("d").damaged()).isEqualTo(1);
            assertThat(cluster.network.sent(GetReplicaResponse.class)).isEmpty();
            assertThat(rejection(cluster).reason()).isEqualTo(Rejection.Reason.STORAGE_FAILED);
            assertThat(cluster.engine("d").entries(KeySpace.HINTS)).hasSize(1);
        }
    }
}

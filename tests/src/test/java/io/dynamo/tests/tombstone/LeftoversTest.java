package io.dynamo.tests.tombstone;

import static io.dynamo.tests.scripted.TestCluster.SECOND;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Option;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.RequestOptions.Verb;
import io.dynamo.api.admin.StoreMode;
import io.dynamo.api.document.Document;
import io.dynamo.api.inspect.NodeInspector;
import io.dynamo.json.Records;
import io.dynamo.json.Sum;
import io.dynamo.spi.internal.ByteStore;
import io.dynamo.spi.internal.ByteStore.Siblings;
import io.dynamo.tests.scripted.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An edit that has lost to a delete is shown nowhere, and leaves the replicas without a read (ADR 0045). */
class LeftoversTest {
    record Patient(String diagnosis, @Sum long visits) {}

    private static final List<String> NODES = List.of("a", "b", "c");
    private static final String STORE = "patients";
    private static final String SECRET = "confidential";
    private static final Patient NEW = new Patient("", 0);
    private static final Patient SUCCESSOR = new Patient("healthy", 7);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void replicas_eraseTheEdit_withoutARead(boolean isCreatedAgain) {
        try (TestCluster cluster = erasing()) {
            deleteBesideAnEdit(cluster, isCreatedAgain);

            assertThat(NODES).noneMatch(node -> stored(cluster, node).contains(SECRET));
            assertThat(patients(cluster, "c").get("k").orElse(null)).isEqualTo(isCreatedAgain ? SUCCESSOR : null);
        }
    }

    @Test
    void replicas_eraseADocumentWithoutARoot() {
        try (TestCluster cluster = erasing()) {
            cluster.node("a").store(STORE, Document.CODEC, Document.RECONCILER).put("k", Document.EMPTY);
            assertThat(cluster.held("a", STORE, "k").hasValue()).isTrue();
            cluster.time.run(Duration.ofSeconds(3));

            assertThat(NODES).noneMatch(node -> cluster.held(node, STORE, "k").hasValue());
        }
    }

    /** Without purging, the replicas erase nothing by themselves, as with the data of an earlier build. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void editThatIsStillStored_isShownNowhere_andErasedByARead(boolean isCreatedAgain) {
        try (TestCluster cluster =
                TestCluster.of(3, "anti-entropy.interval", "1d", "tombstones.purge-interval", "off")) {
            deleteBesideAnEdit(cluster, isCreatedAgain);
            assertThat(NODES).allMatch(node -> stored(cluster, node).contains(SECRET));

            var local = await(cluster, NodeInspector.of(cluster.node("b")).record(STORE, "k"));
            assertThat(text(local.versions().stream().flatMap(version -> version.value().stream())))
                    .doesNotContain(SECRET);

            // The gRPC service passes on what this store returns.
            ByteStore served = cluster.node("b").serve(STORE, StoreMode.UNDECIDED, Runnable::run);
            var get = served.get("k", RequestOptions.of(Verb.GET), SECOND.toNanos());
            var scan = served.scan("", new byte[0], RequestOptions.of(Verb.SCAN), SECOND.toNanos());
            Siblings read = await(cluster, get);
            assertThat(read.values()).hasSize(isCreatedAgain ? 1 : 0);
            assertThat(text(read)).doesNotContain(SECRET);
            assertThat(await(cluster, scan).items())
                    .hasSize(isCreatedAgain ? 1 : 0)
                    .noneMatch(found -> text(found.read()).contains(SECRET));

            assertThat(NODES).noneMatch(node -> stored(cluster, node).contains(SECRET));
        }
    }

    private static TestCluster erasing() {
        return TestCluster.of(3, "anti-entropy.interval", "1d", "tombstones.purge-interval", "5s");
    }

    private static void deleteBesideAnEdit(TestCluster cluster, boolean isCreatedAgain) {
        patients(cluster, "a").put("k", new Patient(SECRET, 1), Option.w(3));
        cluster.network.lose(message -> message.touches("c"));
        cluster.awaitFailureDetection();
        patients(cluster, "c")
                .updateIfPresent("k", old -> new Patient(old.diagnosis(), old.visits() + 1), Option.r(1), Option.w(1));
        patients(cluster, "a").delete("k");
        if (isCreatedAgain) {
            patients(cluster, "a").put("k", SUCCESSOR);
        }
        cluster.network.heal();
        cluster.link();
        cluster.time.run(Duration.ofSeconds(10));
    }

    private static Records<Patient> patients(TestCluster cluster, String node) {
        return Records.open(cluster.node(node), STORE, NEW);
    }

    private static <T> T await(TestCluster cluster, CompletionStage<T> call) {
        cluster.time.run(SECOND);
        return call.toCompletableFuture().resultNow();
    }

    private static String stored(TestCluster cluster, String node) {
        return text(Stream.of(cluster.held(node, STORE, "k").encoded()));
    }

    private static String text(Siblings read) {
        return text(
                Stream.concat(read.values().stream().map(ByteStore.Sibling::value), read.tombstoneMetadata().stream()));
    }

    private static String text(Stream<byte[]> values) {
        return values.map(bytes -> new String(bytes, ISO_8859_1)).reduce("", String::concat);
    }
}

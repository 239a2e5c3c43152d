package io.dynamo.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.UnavailableException;
import io.dynamo.api.inspect.NodeInspector;
import io.dynamo.testkit.SimulatedCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An exact restore must not report success while the other side of a network partition may hold further keys. */
class PartitionedRestoreTest {
    private final SimulatedCluster cluster =
            SimulatedCluster.start(1, 4, DynamoConfig.empty().with("cluster.partitions", 8));

    private Store<byte[]> notes(String node) {
        return cluster.open(node).store("notes", Codec.bytes(), Reconciler.siblings());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void exactRestore_failsWhileAWriteQuorumIsUnreachable(boolean beginsDuringTheRestore, @TempDir Path directory)
            throws IOException {
        List<String> nodes =
                NodeInspector.of(cluster.open("a")).place("notes", "{x}1").preferenceList();
        DynamoNode node = cluster.open(nodes.get(1));
        notes(node.id()).put("{x}saved", new byte[1]);
        Path file = directory.resolve("backup.jsonl.gz");
        Backup.of(node).prefix("{x}").writeTo(file);
        AtomicBoolean hasBegun = new AtomicBoolean();
        Runnable partition = () -> {
            if (!hasBegun.getAndSet(true)) {
                cluster.isolate(nodes.get(0), nodes.get(3));
                notes(nodes.get(0)).put("{x}later", new byte[1]);
            }
        };
        if (!beginsDuringTheRestore) {
            partition.run();
        }
        Restore restore = Restore.from(file)
                .store("notes")
                .exact()
                .maxWait(Duration.ofSeconds(5))
                .onProgress(_ -> partition.run());

        assertThatExceptionOfType(UnavailableException.class)
                .isThrownBy(() -> restore.into(node))
                .withMessageContainingAll("unreachable", nodes.get(0), nodes.get(3), "run it again");

        cluster.reconnectAll();
        cluster.run(Duration.ofSeconds(2));
        restore.into(node);
        cluster.settle();
        assertThat(notes(node.id()).keys()).containsExactly("{x}saved");
    }

    @Test
    void partitionThatHealsAfterTheListing_repeatsIt(@TempDir Path directory) throws IOException {
        List<String> nodes =
                NodeInspector.of(cluster.open("a")).place("notes", "{x}1").preferenceList();
        DynamoNode node = cluster.open(nodes.get(1));
        Path file = directory.resolve("backup.jsonl.gz");
        notes(node.id()).put("{x}saved", new byte[1]);
        Backup.of(node).prefix("{x}").writeTo(file);
        notes(node.id()).put("{x}listed", new byte[1]);
        cluster.settle();
        AtomicBoolean hasBegun = new AtomicBoolean();

        Restore.from(file)
                .store("notes")
                .exact()
                .onProgress(progress -> {
                    // The second key is the one that the listing has found.
                    if (progress.done() == 2 && !hasBegun.getAndSet(true)) {
                        cluster.isolate(nodes.get(0), nodes.get(3));
                        notes(nodes.get(0)).put("{x}later", new byte[1]);
                        cluster.after(Duration.ofSeconds(10), cluster::reconnectAll);
                    }
                })
                .into(node);

        cluster.settle();
        assertThat(hasBegun).isTrue();
        assertThat(notes(node.id()).keys()).containsExactly("{x}saved");
    }
}

package io.dynamo.server;

import static io.dynamo.testsupport.ChildProcess.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.Dynamo;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.QuorumException;
import io.dynamo.api.ReadResult;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.backup.Backup;
import io.dynamo.client.DynamoClient;
import io.dynamo.tests.check.History;
import io.dynamo.tests.check.HistoryChecker;
import io.dynamo.tests.check.ReadEvent;
import io.dynamo.tests.check.WriteEvent;
import io.dynamo.testsupport.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backs up five RocksDB nodes under load and during a restart, and restores the file into two memory nodes. */
@Tag("nightly")
class BackupIT {
    private static final int KEYS = 400;
    private static final int WRITES_BEFORE = 1_500;

    // Guarded by itself.
    private final History history = new History();
    private final Map<WriteEvent, Instant> acknowledged = new ConcurrentHashMap<>();
    private volatile boolean isOver;

    @TempDir
    Path directory;

    @Test
    void everyWriteBeforeTheNamedTime_isRestored() throws IOException {
        Instant completeBefore = backUp(directory.resolve("first.gz"));

        try (LocalCluster small = DynamoNode.local(2, grpc(2).with("cluster.partitions", "7"))) {
            String dynamo = String.join(" ", DynamoJar.command(List.of(), "--connect", address(small)));
            new Shell(directory).run("""
                    gzip -t first.gz
                    cat first.gz | DYNAMO restore -
                    umask 022
                    DYNAMO backup > second.gz
                    ls -l second.gz | grep -q '^-rw-------'
                    for file in first second; do
                      zcat $file.gz | jq -c 'select(.key) | [.key, (.values | map(.text) | sort)]' | sort > $file.txt
                    done
                    test -s first.txt
                    cmp first.txt second.txt
                    test "$(zcat first.gz | head -n -1 | sha256sum)" = "$(zcat first.gz | tail -n 1 | jq -r .sha256)  -"
                    if DYNAMO backup > /dev/full; then exit 1; fi
                    """.replace("DYNAMO", dynamo));

            assertThat(violations(numbers(small.node("a")), completeBefore)).isEmpty();
        }
    }

    private Instant backUp(Path file) throws IOException {
        DynamoConfig config = grpc(5).with("cluster.partitions", "32")
                .with("storage.engine", "rocksdb")
                .with("storage.rocksdb.path", directory.resolve("data").toString());
        ExecutorService writers = Executors.newCachedThreadPool();
        try (LocalCluster cluster = DynamoNode.local(5, config);
                DynamoClient client = DynamoClient.connect(
                        DynamoConfig.of(Map.of("client.seeds", address(cluster), "client.timeout", "10s")))) {
            List<CompletableFuture<Void>> load = Stream.of("a", "a", "b", "b", "d", "e")
                    .map(id -> numbers(cluster.node(id)))
                    .map(store -> CompletableFuture.runAsync(() -> write(store), writers))
                    .toList();

            patiently("the first writes").until(() -> acknowledged.size() > WRITES_BEFORE);
            List<String> faults = new ArrayList<>();
            Backup.Summary saved = Backup.of(client)
                    .onProgress(progress -> {
                        if (faults.isEmpty() && progress.done() == KEYS / 4) {
                            cluster.kill("c");
                            faults.add("kill");
                        } else if (faults.size() == 1 && progress.step().startsWith("waiting")) {
                            cluster.restart("c");
                            faults.add("restart");
                        }
                    })
                    .writeTo(file);
            isOver = true;
            load.forEach(CompletableFuture::join);
            assertThat(faults).containsExactly("kill", "restart");
            return saved.completeBefore().orElseThrow();
        } finally {
            isOver = true;
            writers.shutdown();
        }
    }

    /** Replaces what it reads by the number of its write; a fifth of the writes are blind, and make siblings. */
    private void write(Store<String> store) {
        while (!isOver) {
            String key = "key" + ThreadLocalRandom.current().nextInt(KEYS);
            try {
                ReadResult<String> read = store.get(key);
                boolean isBlind = ThreadLocalRandom.current().nextInt(5) == 0;
                WriteEvent write;
                synchronized (history) {
                    write = history.begin(
                            key, false, "writer", System.nanoTime(), new TreeSet<>(isBlind ? List.of() : values(read)));
                }
                store.put(key, Integer.toString(write.number()), isBlind ? Context.none() : read.context());
                acknowledged.put(write, Instant.now());
            } catch (QuorumException unacknowledged) {
                // Nothing was promised for this write.
            }
        }
    }

    /** Writes that were not acknowledged before the time may be there or not. */
    private List<String> violations(Store<String> restored, Instant completeBefore) {
        acknowledged.values().removeIf(time -> !time.isBefore(completeBefore));
        assertThat(acknowledged).hasSizeGreaterThan(WRITES_BEFORE);
        acknowledged.keySet().forEach(write -> write.answered(WriteEvent.Outcome.OK, System.nanoTime(), "ok"));
        SortedSet<Integer> none = new TreeSet<>();
        for (int i = 0; i < KEYS; i++) {
            String key = "key" + i;
            history.promise(key, new History.Rules(3, 2, 2, false, List.of()));
            history.end(new ReadEvent(key, values(restored.get(key)), none, none, 0, 0, "reader", List.of(), none));
        }
        return HistoryChecker.check(history);
    }

    private static List<Integer> values(ReadResult<String> read) {
        return read.siblings().stream().map(Integer::valueOf).toList();
    }

    private static Store<String> numbers(Dynamo dynamo) {
        return dynamo.store("numbers", Codec.utf8(), Reconciler.siblings());
    }

    private static DynamoConfig grpc(int nodes) {
        return DynamoConfig.of(Map.of(
                "transport.type",
                "grpc",
                "transport.grpc.port",
                "" + FreePorts.inARow(nodes),
                "request.timeout",
                "10s"));
    }

    private static String address(LocalCluster cluster) {
        return cluster.node("a").admin().members().members().get(0).address();
    }
}

package io.dynamo.tests.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.Dynamo;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoException;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.backup.Backup;
import io.dynamo.backup.Progress;
import io.dynamo.backup.Restore;
import io.dynamo.json.Counters;
import io.dynamo.testkit.SimulatedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs a backup and an exact restore in virtual time, under random faults, and checks the result against a model.
 * {@code -Dbackup.seeds=N} runs more seeds.
 */
class BackupSimTest {
    private static final int KEYS = 60;
    private static final Reconciler<String> SIBLINGS = Reconciler.siblings();

    @Test
    @Tag("deep")
    void restoreUnderFaults_bringsBackExactlyWhatWasAcknowledgedBeforeTheBackup() throws Exception {
        int waits = 0;
        for (long seed = 1; seed <= Long.getLong("backup.seeds", 4); seed++) {
            waits += new Run(seed).check().waits;
        }
        assertThat(waits).as("attempts that the faults have made fail").isPositive();
    }

    @Test
    @Tag("deep")
    void sameSeed_replaysTheSameRun() throws Exception {
        assertThat(new Run(1).check().cluster.traceHash())
                .isEqualTo(new Run(1).check().cluster.traceHash());
    }

    private static final class Run {
        final long seed;
        final SplittableRandom random;
        final SimulatedCluster cluster;
        final Dynamo dynamo;
        final Store<String> notes;
        final Counters counters;
        // The model: what was acknowledged before the backup.
        final Map<String, List<String>> savedNotes = new TreeMap<>();
        final Map<String, Long> savedCounts = new TreeMap<>();
        int faultsLeft;
        boolean hasFault;
        int waits;

        Run(long seed) {
            this.seed = seed;
            this.random = new SplittableRandom(seed);
            DynamoConfig config =
                    DynamoConfig.empty().with("cluster.partitions", 16).with("request.timeout", "500ms");
            this.cluster = SimulatedCluster.start(seed, 3 + (int) (seed % 2), config);
            this.dynamo = cluster.open("a");
            this.notes = dynamo.store("notes", Codec.utf8(), SIBLINGS);
            this.counters = Counters.open(dynamo, "counts");
        }

        Run check() throws Exception {
            Path file = Files.createTempFile("simulated", ".jsonl.gz");
            try {
                writeModel();
                cluster.reconnectAll();
                Backup.Summary saved = underFaults(
                        () -> Backup.of(dynamo).onProgress(this::mayInjectFault).writeTo(file));
                assertThat(saved.keys()).as("keys saved with seed %d", seed).isEqualTo(2 * KEYS);

                damage();
                Restore.Summary restored = underFaults(() -> Restore.from(file)
                        .allStores()
                        .exact()
                        .onProgress(this::mayInjectFault)
                        .into(dynamo));
                assertThat(restored.problems()).as("seed %d", seed).isEmpty();
                checkContents("notes");

                // These keys are new, so they are restored in batches.
                underFaults(() -> Restore.from(file)
                        .store("notes")
                        .as("copy")
                        .onProgress(this::mayInjectFault)
                        .into(dynamo));
                checkContents("copy");
                checkFileIsRestored(file);
                return this;
            } finally {
                Files.delete(file);
            }
        }

        /** Writes the second half while a node is unreachable, so that the backup meets hints and stale replicas. */
        private void writeModel() {
            for (int i = 0; i < KEYS; i++) {
                if (i == KEYS / 2) {
                    cluster.isolate("c");
                    cluster.run(Duration.ofSeconds(10));
                }
                String key = "k" + i;
                savedNotes.put(key, i % 3 == 0 ? List.of("one " + i, "two " + i) : List.of("one " + i));
                savedNotes.get(key).forEach(value -> notes.put(key, value, Context.none(), Option.durable(2)));
                savedCounts.put(key, counters.add(key, 1 + random.nextInt(100), Option.durable(2)));
            }
        }

        /** Changes, deletes and adds keys. */
        private void damage() {
            for (int i = 0; i < KEYS; i++) {
                String key = "k" + (i + KEYS / 6);
                if (random.nextInt(3) == 0) {
                    notes.delete(key);
                    counters.delete(key);
                } else {
                    notes.put(key, "damaged");
                    counters.add(key, 1_000);
                }
            }
            endFaults();
        }

        /** Runs a job under faults. If it gives up, runs it again without them, as its failure advises. */
        private <T> T underFaults(Callable<T> job) throws Exception {
            faultsLeft = 4;
            try {
                return job.call();
            } catch (DynamoException e) {
                endFaults();
                return job.call();
            } finally {
                endFaults();
            }
        }

        private void endFaults() {
            faultsLeft = 0;
            cluster.runUntil(() -> !hasFault, Duration.ofMinutes(1));
            assertThat(cluster.settle()).as("settled with seed %d", seed).isTrue();
        }

        /** A job takes only milliseconds of virtual time, so its own progress triggers the faults. */
        private void mayInjectFault(Progress progress) {
            waits += progress.step().startsWith("waiting for the cluster") ? 1 : 0;
            boolean isReadingFile = progress.step().equals("checking the file");
            if (!hasFault && faultsLeft > 0 && random.nextInt(isReadingFile ? 200 : 10) == 0) {
                hasFault = true;
                faultsLeft--;
                cluster.after(Duration.ofNanos(random.nextLong(2_000_000)), this::injectFault);
            }
        }

        private void injectFault() {
            Duration length = Duration.ofMillis(random.nextLong(100, 4_000));
            List<String> others = cluster.ids().subList(1, cluster.ids().size());
            String other = others.get(random.nextInt(others.size()));
            switch (random.nextInt(7)) {
                case 0 -> cluster.isolate("a");
                case 1 -> cluster.isolate("a", other);
                case 2 -> others.forEach(id -> cluster.clog("a", id, length)); // requests arrive late
                case 3 -> others.forEach(id -> cluster.clog(id, "a", length)); // answers arrive late
                case 4 -> others.forEach(id -> cluster.pause(id, length));
                case 5 -> cluster.fillDisk(other, true);
                // Always the same node: a write that is not synced survives only while one of its copies does.
                default -> cluster.crash("b");
            }
            cluster.after(length, () -> {
                cluster.reconnectAll();
                cluster.fillDisk(other, false);
                cluster.boot("b");
                hasFault = false;
            });
        }

        private void checkContents(String store) {
            Map<String, List<String>> found = new TreeMap<>();
            // The raw view shows even siblings with equal values.
            dynamo.store(store, Codec.bytes(), Reconciler.siblings())
                    .scan("", Option.r(3))
                    .forEach(entry -> found.put(
                            entry.key(),
                            entry.read().siblings().stream()
                                    .map(Codec.utf8()::decode)
                                    .sorted()
                                    .collect(Collectors.toCollection(ArrayList::new))));
            assertThat(found).as("store %s with seed %d", store, seed).isEqualTo(savedNotes);
            Map<String, Long> counts = new TreeMap<>();
            counters.scan("", Option.r(3)).forEach(entry -> counts.put(entry.getKey(), entry.getValue()));
            assertThat(counts).as("counters with seed %d", seed).isEqualTo(savedCounts);
        }

        private void checkFileIsRestored(Path file) throws IOException {
            assertThat(Restore.from(file).allStores().exact().dryRun(dynamo).keys())
                    .as("a further restore with seed %d", seed)
                    .isEqualTo(Map.of(Restore.Effect.EQUAL, 2L * KEYS));
        }
    }
}

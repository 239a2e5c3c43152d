package io.dynamo.examples.benchmarks;

import io.dynamo.api.LocalCluster;
import io.dynamo.backup.Backup;
import io.dynamo.backup.Restore;
import io.dynamo.client.DynamoClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.FutureTask;
import java.util.function.IntFunction;

/** Measures the latency of a {@link PacedLoad} during backups and restores through a client, compared with quiet times. */
public final class BackupLoad {
    private static final int PER_SECOND = 500;
    private static final int REHEARSALS = 5;
    private static final int WARM_SECONDS = 30;
    private static final int QUIET_SECONDS = 10;
    private static final int BUSY_SECONDS_MAX = 600;

    private BackupLoad() {}

    /**
     * Prints a CSV line for each phase, and a line for each second to standard error.
     *
     * @param args the number of keys (30000), and the number of repetitions (3)
     * @throws Exception if a directory cannot be created, or the thread is interrupted
     */
    public static void main(String[] args) throws Exception {
        int keys = args.length > 0 ? Integer.parseInt(args[0]) : 30_000;
        int rounds = args.length > 1 ? Integer.parseInt(args[1]) : 3;
        Path directory = Files.createTempDirectory("backup");
        Path file = directory.resolve("backup.jsonl.gz");
        try (LocalCluster cluster = PacedLoad.open(directory);
                DynamoClient client = DynamoClient.connect(
                        cluster.node("a").admin().members().members().get(0).address())) {
            PacedLoad load = new PacedLoad(cluster, PER_SECOND);
            load.write(keys);
            for (int i = 0; i < REHEARSALS; i++) {
                Backup.of(client).writeTo(file);
            }
            long startNanos = System.nanoTime();
            Backup.of(client).writeTo(file);
            long savedNanos = System.nanoTime();
            Restore.from(file).store("load").as("rehearsal").into(client);
            System.out.printf(
                    Locale.ROOT,
                    "without other load: backup %.0f, restore %.0f keys per second%n",
                    keys * 1e9 / (savedNanos - startNanos),
                    keys * 1e9 / (System.nanoTime() - savedNanos));
            load.phase("warm", WARM_SECONDS, () -> false);
            compare(
                    load,
                    "backup",
                    rounds,
                    round -> new FutureTask<>(
                            () -> Backup.of(client).store("load").writeTo(file)));
            compare(
                    load,
                    "restore",
                    rounds,
                    round -> new FutureTask<>(() ->
                            Restore.from(file).store("load").as("copy" + round).into(client)));
        } finally {
            Directories.delete(directory);
        }
    }

    private static void compare(PacedLoad load, String name, int rounds, IntFunction<FutureTask<?>> work)
            throws Exception {
        double[] ratios = new double[rounds];
        long quiet = load.phase("quiet", QUIET_SECONDS, () -> false);
        for (int round = 0; round < rounds; round++) {
            FutureTask<?> task = work.apply(round);
            new Thread(task, name).start();
            long busy = load.phase(name, BUSY_SECONDS_MAX, task::isDone);
            System.err.println(task.get());
            long quietAgain = load.phase("quiet", QUIET_SECONDS, () -> false);
            ratios[round] = 2.0 * busy / (quiet + quietAgain);
            quiet = quietAgain;
        }
        PacedLoad.report(name, ratios);
    }
}

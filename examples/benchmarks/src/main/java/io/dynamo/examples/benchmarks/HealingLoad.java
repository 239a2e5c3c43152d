package io.dynamo.examples.benchmarks;

import io.dynamo.api.LocalCluster;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Measures request latency while a node that has missed many writes catches up, compared with quiet times (Dynamo
 * §6.5).
 *
 * <p>The load is a {@link PacedLoad}. Quiet and busy phases alternate, because the speed of a machine
 * changes within minutes.
 */
public final class HealingLoad {

    private static final int WARM_SECONDS = 60;
    private static final int QUIET_SECONDS = 30;
    private static final int HEALING_SECONDS_MAX = 240;

    private final LocalCluster cluster;
    private final PacedLoad load;

    private HealingLoad(LocalCluster cluster, int perSecond) {
        this.cluster = cluster;
        this.load = new PacedLoad(cluster, perSecond);
    }

    /**
     * Prints a CSV line for each phase, and a line for each second to standard error.
     *
     * @param args the number of missed writes (100000), the requests per second (500), and the number of repetitions
     *     (3)
     * @throws Exception if a directory cannot be created, or the thread is interrupted
     */
    public static void main(String[] args) throws Exception {
        int missed = args.length > 0 ? Integer.parseInt(args[0]) : 100_000;
        int perSecond = args.length > 1 ? Integer.parseInt(args[1]) : 500;
        int rounds = args.length > 2 ? Integer.parseInt(args[2]) : 3;
        Path directory = Files.createTempDirectory("healing");
        try (LocalCluster cluster = PacedLoad.open(directory)) {
            new HealingLoad(cluster, perSecond).run(missed, rounds);
        } finally {
            Directories.delete(directory);
        }
    }

    private void run(int missed, int rounds) throws InterruptedException {
        load.phase("warm", WARM_SECONDS, () -> false);
        // Also warms up the code for hinted handoff.
        heal("rehearsal", missed / 4);
        load.phase("compared", QUIET_SECONDS, () -> false);
        double[] ratios = new double[rounds];
        long quiet = load.phase("quiet", QUIET_SECONDS, () -> false);
        for (int round = 0; round < rounds; round++) {
            long healing = heal("healing", missed);
            load.phase("compared", QUIET_SECONDS, () -> false);
            long quietAgain = load.phase("quiet", QUIET_SECONDS, () -> false);
            ratios[round] = 2.0 * healing / (quiet + quietAgain);
            quiet = quietAgain;
        }
        PacedLoad.report("handoff", ratios);
    }

    private long heal(String name, int missed) throws InterruptedException {
        cluster.kill("c");
        load.write(missed);
        System.err.println("c has missed " + missed + " writes");
        // Long enough for RocksDB to finish flushing and compaction after the burst.
        load.phase("down", QUIET_SECONDS, () -> false);
        cluster.restart("c");
        return load.phase(name, HEALING_SECONDS_MAX, () -> load.left() == 0);
    }
}

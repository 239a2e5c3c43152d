package io.dynamo.server;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Cuts the network between five processes, while clients write to the same carts through all of them (Dynamo §4.6). A
 * node that reaches one other node keeps writing. After each cut, every node finds every acknowledged write.
 */
@Tag("nightly")
class PartitionIT {

    private static final String[] IDS = {"a", "b", "c", "d", "e"};

    private static final int KEEPALIVE_SECONDS = 15;

    /** Shorter than the keepalive of a connection, longer than that, and longer than {@code message.lifetime}. */
    private static final List<Integer> SECONDS = List.of(2, 20, 65);

    private enum Cut {
        ONE_ALONE("ab ac ad ae ba ca da ea", "a"),
        TWO_AND_THREE("ac ad ae bc bd be ca da ea cb db eb", ""),
        ONLY_C_REACHES_BOTH_SIDES("ad ae bd be da ea db eb", ""),
        EACH_REACHES_TWO_NEIGHBORS("ac ad bd be ce ca da db eb ec", ""),
        E_SENDS_BUT_HEARS_NOTHING("ae be ce de", "e");

        /** The directions that drop packets, each as sender and receiver. */
        private final String dropped;

        /** The node that cannot reach W nodes, if any. */
        private final String alone;

        Cut(String dropped, String alone) {
            this.dropped = dropped;
            this.alone = alone;
        }
    }

    @Test
    void fiveProcesses_networkCutInFiveWays_keepWritingAndLoseNothing(@TempDir Path directory)
            throws InterruptedException {
        try (Network network = new Network(directory);
                Processes cluster =
                        new Processes(directory, network, "transport.grpc.insecure=true", "request.timeout=5s");
                CartLoad load = new CartLoad(cluster, "cut", Duration.ofMillis(500))) {
            Stream.of(IDS).forEach(network::add);
            cluster.bootstrap(IDS);
            Stream.of(IDS).forEach(load::through);
            load.awaitMoreThrough(IDS);
            for (int seconds : SECONDS) {
                for (Cut cut : Cut.values()) {
                    load.excuse(List.of(cut.alone));
                    Stream.of(cut.dropped.split(" "))
                            .forEach(link -> network.drop(link.substring(0, 1), link.substring(1)));
                    TimeUnit.SECONDS.sleep(seconds);
                    load.awaitMoreThrough(
                            Stream.of(IDS).filter(id -> !id.equals(cut.alone)).toArray(String[]::new));
                    if (seconds > KEEPALIVE_SECONDS) {
                        // Shows that the cut is real.
                        cluster.client("a").awaitHealth(health -> health.getMissingCount() > 0);
                    }
                    network.heal();
                    load.awaitNothingIsLost(cut + " for " + seconds + " s");
                    load.awaitMoreThrough(IDS);
                }
            }
            load.assertRefusedAtMost(0.01);
        }
    }
}

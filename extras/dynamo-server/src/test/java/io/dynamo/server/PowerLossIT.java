package io.dynamo.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Cuts the power of all nodes at once, while clients write. A kill alone proves nothing about disks, because the
 * operating system keeps what a process has written.
 */
@Tag("nightly")
class PowerLossIT {

    private static final String[] IDS = {"a", "b", "c"};
    private static final int WRITES_BEFORE_A_CUT = 300;

    @TempDir
    private Path directory;

    @Test
    void syncedWrites_powerCut_noneIsLost() {
        assertThat(lostIn(15)).isEmpty();
    }

    /** The control: it shows that the cut drops what was not synced. */
    @Test
    void bufferedWrites_powerCut_areLost() {
        assertThat(lostIn(1, "stores.carts.durability=buffered")).isNotEmpty();
    }

    private List<String> lostIn(int cuts, String... settings) {
        String[] all = Stream.concat(Stream.of(settings), Stream.of("request.timeout=10s", "cluster.partitions=16"))
                .toArray(String[]::new);
        try (Disks disks = new Disks(directory);
                Processes cluster = new Processes(directory, all)) {
            Stream.of(IDS).map(cluster::data).forEach(disks::mount);
            cluster.bootstrap(IDS);
            List<InsertLoad> loads = new ArrayList<>();
            while (loads.size() < cuts) {
                try (InsertLoad load = new InsertLoad(cluster, "cut-" + loads.size() + "-")) {
                    loads.add(load);
                    load.awaitAcknowledged(WRITES_BEFORE_A_CUT);
                    cluster.kill(IDS);
                }
                disks.cutPower();
                cluster.start(IDS);
            }
            cluster.awaitReady();
            List<String> lost = loads.stream()
                    .flatMap(load -> load.lost(cluster.client("a")).stream())
                    .toList();
            int acknowledged =
                    loads.stream().mapToInt(load -> load.acknowledged().size()).sum();
            System.out.println(cuts + " power cuts: " + acknowledged + " acknowledged, " + lost.size() + " lost");
            return lost;
        }
    }
}

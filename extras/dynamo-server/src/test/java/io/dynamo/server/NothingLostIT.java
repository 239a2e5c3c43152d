package io.dynamo.server;

import io.dynamo.testsupport.Tier;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/** Tests that no acknowledged add is lost when processes are killed: 64 clients, 20 carts, three processes. */
@Tag("nightly")
class NothingLostIT {

    private static final String[] IDS = {"a", "b", "c"};
    private static final int CLIENTS = 64;
    private static final int ITEMS = Tier.size(1_000, 10_000);

    private static Processes cluster;
    private CartLoad load;

    @BeforeAll
    static void bootstrap(@TempDir Path directory) {
        // Longer than the default, because the machine may be busy.
        cluster = new Processes(directory, "request.timeout=5s");
        cluster.bootstrap(IDS);
    }

    @BeforeEach
    void addTheFirstHalf(TestInfo test) {
        cluster.awaitReady();
        load = new CartLoad(cluster, test.getTestMethod().orElseThrow().getName(), Duration.ZERO);
        Stream.generate(() -> IDS).limit(CLIENTS).forEach(load::through);
        load.awaitMore(ITEMS / 2);
    }

    @AfterEach
    void stopTheLoad() {
        load.stop();
    }

    @AfterAll
    static void end() {
        cluster.close();
    }

    @Test
    void adds_withoutFaults_areAllThere() {
        addTheSecondHalfAndCheck(0.01);
    }

    @Test
    void adds_oneNodeKilledHalfWay_noAcknowledgedOneIsLost() {
        cluster.kill("b");
        cluster.start("b");

        addTheSecondHalfAndCheck(0.1);
    }

    @Test
    @Tag("deep")
    void adds_allNodesKilledAtOnceHalfWay_noAcknowledgedOneIsLost() {
        cluster.kill(IDS);
        cluster.start(IDS);

        addTheSecondHalfAndCheck(0.1);
    }

    @Test
    void adds_twoOfThreeKilledHalfWay_noRefusedOneIsStored() {
        load.excuseFor(Duration.ofDays(1));
        cluster.kill("b", "c");
        cluster.client("a").awaitHealth(health -> health.getMissingCount() == 2);
        load.assertWritesAreRefusedBy("a");
        cluster.start("b", "c");
        load.excuseFor(Duration.ZERO);

        addTheSecondHalfAndCheck(0.1);
    }

    private void addTheSecondHalfAndCheck(double refusedShareMax) {
        load.awaitMore(ITEMS / 2);
        load.stop();
        load.assertNothingIsLost();
        load.assertRefusedAtMost(refusedShareMax);
    }
}

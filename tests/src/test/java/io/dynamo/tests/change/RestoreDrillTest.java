package io.dynamo.tests.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.admin.MembershipChange;
import io.dynamo.testkit.internal.VirtualHosts;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Runs the restore drill of recovering.md beside the real cluster, and checks that no frame passes between them. */
class RestoreDrillTest {

    private static final Duration A_WHILE = Duration.ofSeconds(8);
    private static final int DRILL_PORT = 101;

    private final VirtualHosts hosts = new VirtualHosts(1);
    private final Deployment real = new Deployment(hosts, "real", false).seeds(1, 2, 3);
    private final Deployment drill = new Deployment(hosts, "drill", false).seeds(101, 102, 103);
    private final Set<String> crossings = new TreeSet<>();

    @BeforeEach
    void startRealCluster() {
        hosts.tap((from, to, frame) -> {
            if ((from >= DRILL_PORT) != (to >= DRILL_PORT)) {
                crossings.add(from + " to " + to);
            }
        });
        real.startAll(3, 1);
        real.write("a", 5);
    }

    @AfterEach
    void noFrameHasCrossed() {
        assertThat(crossings).isEmpty();
    }

    @Test
    void drill_findsAllKeys_whileRealNodesRestart() {
        snapshot("a", "b", "c");
        real.stop("b");
        startCopies("a", "b", "c");
        real.start("b", 2);

        drill.awaitReady();
        drill.write("a", 5);

        assertThat(drill.found("b", real.written)).isEqualTo(real.written);
        real.assertWhole();
        assertThat(real.found("b", drill.written)).isEmpty();
    }

    @Test
    void laterStarts_doNotCallAMemberWithoutACopy_evenAfterItsRemoval() {
        snapshot("a", "b");
        startCopies("a", "b");
        drill.stop("a", "b");
        startCopies("a", "b");

        hosts.await(drill.node("a").admin().change(MembershipChange.remove("c").forced()));
        drill.awaitReady();
        drill.stop("a", "b");
        startCopies("a", "b");
        drill.stop("b");
        drill.start("b", 112);

        drill.awaitReady();
        drill.run(A_WHILE);
    }

    @Test
    void newNode_doesNotCallAMemberWithoutACopy_evenAfterARestart() {
        snapshot("a", "b");
        startCopies("a", "b");

        drill.start("d", 104);
        drill.run(A_WHILE);
        drill.stop("d");
        drill.start("d", 104);
        drill.run(A_WHILE);

        assertThat(drill.node("d").health().missing()).containsExactly("c");
    }

    @Test
    void addressesFromALaterSnapshot_areNotCalled() {
        snapshot("a");
        real.stop("c");
        real.start("c", 13);
        real.start("d", 4);
        real.awaitReady();
        real.run(A_WHILE);
        snapshot("b", "d");

        startCopies("a", "b", "d");

        assertThat(drill.members("a")).contains("d");
    }

    @Test
    void clusterThatHasMoved_restartsWithoutItsSeed_butItsCopiesDoNotCallIt() {
        real.stop("a", "b", "c");
        real.seeds(11).startAll(3, 11);
        real.stop("a", "b", "c");
        real.start("b", 12);
        real.start("c", 13);
        real.run(A_WHILE);
        assertThat(real.node("b").health().missing()).containsExactly("a");

        snapshot("b", "c");
        startCopies("b", "c");

        assertThat(drill.node("b").health().missing()).isEqualTo(List.of("a"));
    }

    private void snapshot(String... ids) {
        for (String id : ids) {
            drill.engines.put(id, real.engines.get(id).copy());
        }
    }

    private void startCopies(String... ids) {
        for (String id : ids) {
            drill.start(id, DRILL_PORT + id.charAt(0) - 'a', "storage.accept-snapshot", "true");
        }
        drill.run(A_WHILE);
    }
}

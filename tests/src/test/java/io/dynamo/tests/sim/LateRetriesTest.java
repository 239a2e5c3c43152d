package io.dynamo.tests.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.WriteId;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.Actor;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.Dot;
import io.dynamo.core.versioning.Version;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.WriteBatch;
import io.dynamo.testkit.internal.SimulationProfile;
import io.dynamo.testkit.internal.VirtualCluster;
import io.dynamo.tests.check.History.LateRetry;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests on hand-made records which late retries the simulator reports to the history. */
class LateRetriesTest {

    private static final StoredKey KEY = StoredKey.of(Plan.SIBLINGS, "k".getBytes(StandardCharsets.UTF_8), 16);
    private static final Actor ACTOR = new Actor(1, 2, 3);
    private static final Duration AGE = Duration.ofSeconds(7);

    private final VirtualCluster cluster = new VirtualCluster(1, SimulationProfile.calm());
    private final List<LateRetry> reported = new ArrayList<>();
    private final LateRetries retries = new LateRetries(cluster, (number, retry) -> reported.add(retry));
    private final WriteId id = new WriteId(cluster.machine("a").clock.wallMillis(0) - AGE.toMillis(), 7);
    private final Version first = version(new Dot(ACTOR, 1), id);
    private final Version retry = version(Dot.ofRetry(id), id);
    private final Version successor = version(new Dot(ACTOR, 2), new WriteId(1, 8));

    @Test
    void restart_countsOnlyAfterTheFirstAttemptWasReplaced() {
        store("a", first);
        store("b", first);
        store("a", successor);
        restart("a");
        restart("b");
        store("b", successor);

        store("a", successor, retry);
        store("b", successor, retry);

        assertThat(reported).containsExactly(new LateRetry(true, AGE, true), new LateRetry(false, AGE, false));
    }

    @Test
    void retry_thatIsStoredAgainAfterARestart_isReportedOnlyOnArrival() {
        store("a", first);
        store("a", successor);
        store("a", successor, retry);
        restart("a");
        store("a", successor, retry);

        assertThat(reported).containsExactly(new LateRetry(true, AGE, false));
    }

    @Test
    void retry_atAReplicaThatHasNotReplacedTheFirstAttempt_isNotLate() {
        store("a", first);
        store("a", first, retry);
        store("b", successor, retry);

        assertThat(reported).isEmpty();
    }

    private void restart(String node) {
        cluster.crash(node);
        cluster.restart(node);
    }

    private void store(String node, Version... versions) {
        byte[] set = VersionSet.of(CausalContext.EMPTY, List.of(versions)).encoded();
        byte[] record = ByteBuffer.allocate(6 + set.length).put(6, set).array();
        retries.stored(node, new WriteBatch().put(KeySpace.RECORDS, KEY.bytes(), record));
    }

    private static Version version(Dot dot, WriteId id) {
        return new Version(dot, 1, 0, id, TestValues.of("k", 7).getBytes(StandardCharsets.UTF_8));
    }
}

package io.dynamo.tests.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.core.versioning.Version;
import io.dynamo.testkit.internal.SimulationProfile;
import io.dynamo.testkit.internal.SimulationProfile.Promise;
import io.dynamo.testkit.internal.SimulationProfile.Shape;
import io.dynamo.testkit.internal.VirtualCluster;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests the expiry checker on a value that exists only in the write buffer of a node whose disk hangs. */
class BufferedRecordsTest {

    private static final String KEY = "things/key-0";

    private final SimulationProfile profile = SimulationProfile.calm()
            .with(new Shape(1, 1, 1, 1, /* lanes= */ 1, /* synced= */ false, /* repairSample= */ 0))
            .with(SimulationProfile.calm().bounds().withDurability(new Promise(false, /* writeBuffer= */ 100)));
    private final VirtualCluster cluster = new VirtualCluster(1, profile);
    private final InvariantChecker checker = new InvariantChecker(cluster, profile);

    @Test
    void bufferedValue_countsAsExpired_onlyAfterItsLifetime() {
        Version value = putWhileTheDiskHangs();
        assertThat(hasExpiredAfter(value, Duration.ofSeconds(2))).isFalse();
        assertThat(hasExpiredAfter(value, Duration.ofSeconds(2))).isTrue();
    }

    @Test
    void bufferedValue_thatACrashHasLost_neverCountsAsExpired() {
        Version value = putWhileTheDiskHangs();
        cluster.crash("a");
        assertThat(hasExpiredAfter(value, Duration.ofSeconds(2))).isFalse();
        assertThat(hasExpiredAfter(value, Duration.ofSeconds(2))).isFalse();
    }

    private Version putWhileTheDiskHangs() {
        var things = cluster.open("a").store("things", Codec.utf8(), Reconciler.siblings());
        cluster.settle();
        cluster.hangDisk("a", true);
        things.put("key-0", TestValues.of(KEY, 0), Context.none(), Option.expiresAfter(Duration.ofSeconds(3)));
        return checker.ledger.expiring(KEY).iterator().next();
    }

    private boolean hasExpiredAfter(Version value, Duration wait) {
        cluster.run(wait);
        checker.expiry.observe(KEY);
        return checker.expiry.hadExpired(value, cluster.scheduler().nowNanos());
    }
}

package io.dynamo.testkit.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Option;
import io.dynamo.api.QuorumException;
import io.dynamo.testkit.Tier;
import io.dynamo.testkit.scripted.TestEngine;
import io.dynamo.testkit.sim.VirtualHosts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletionException;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Draws the mistakes of operators at random, beside a second cluster from the same files. Nothing acknowledged is lost,
 * the clusters never mix, and a node that is ready misses no key.
 */
@Tag("deep")
@Tag("nightly")
class OperatorsTest {

    private static final int MISTAKES = 5;

    private Random random;
    private Deployment live;
    private Deployment test;
    private int nextPort = 20;

    static LongStream seeds() {
        return LongStream.range(0, Integer.getInteger("operators.seeds", Tier.size(10, 2_000)));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void mistakes_loseNothing_andMixNothing(long seed) {
        VirtualHosts hosts = new VirtualHosts(seed);
        random = new Random(seed * 0x9E3779B97F4A7C15L);
        boolean isInMemory = random.nextBoolean();
        test = new Deployment(hosts, "test", false).seeds(11, 12, 13);
        test.startAll(3, 11);
        test.write("a", 5);
        test.stop("a", "b", "c");
        live = new Deployment(hosts, "live", isInMemory)
                .seeds(random.nextBoolean() ? new int[] {1, 2} : new int[] {1, 2, 3});
        live.startAll(3 + random.nextInt(3), 1);

        for (int i = 0; i < MISTAKES; i++) {
            live.write(some(1).get(0), 5);
            switch (random.nextInt(isInMemory ? 3 : 5)) {
                case 0 -> loseData(false);
                case 1 -> loseData(true);
                case 2 -> reuseAnAddress();
                case 3 -> restoreABackup();
                default -> changeAllAddresses();
            }
            live.assertWhole();
            assertThat(live.found(some(1).get(0), test.written)).isEmpty();
        }
    }

    private List<String> some(int count) {
        List<String> ids = new ArrayList<>(live.running());
        Collections.shuffle(ids, random);
        return ids.subList(0, count);
    }

    /** Lets some time pass, in which a node that is ready must miss no key. */
    private void pause() {
        for (int left = random.nextInt(8); left > 0; left--) {
            live.run(Duration.ofMillis(random.nextInt(1_500)));
            for (String id : live.running()) {
                if (live.isReady(id) && live.running().equals(live.members(id))) {
                    assertMissesNothing(id);
                }
            }
        }
    }

    /** A read may fail, as the node may not have noticed yet that two owners are gone. It must never find nothing. */
    private void assertMissesNothing(String id) {
        for (String key : live.written) {
            try {
                assertThat(live.found(id, List.of(key))).as("through %s", id).containsExactly(key);
            } catch (CompletionException e) {
                assertThat(e).cause().isInstanceOf(QuorumException.class);
            }
        }
    }

    private void loseData(boolean moves) {
        List<String> ids = some(1 + random.nextInt(2));
        ids.forEach(live::stop);
        if (moves) {
            ids.forEach(id -> live.ports.put(id, nextPort++));
            live.seeds(live.ports.values().stream().mapToInt(port -> port).toArray());
        }
        for (String id : ids) {
            pause();
            live.engines.remove(id);
            live.start(id, live.ports.get(id));
        }
        pause();
    }

    private void reuseAnAddress() {
        String id = some(1).get(0);
        String stranger = test.engines.containsKey(id) ? id : "c";
        live.stop(id);
        test.start(stranger, live.ports.get(id));
        pause();
        assertThat(test.found(stranger, live.written, Option.r(1))).isEmpty();
        test.stop(stranger);
        live.start(id, live.ports.get(id));
    }

    private void restoreABackup() {
        String id = some(1).get(0);
        TestEngine backup = live.engines.get(id).copy();
        live.write(id, 5);
        live.stop(id);
        pause();
        live.engines.put(id, backup);
        live.start(id, live.ports.get(id));
        pause();
    }

    private void changeAllAddresses() {
        List<String> ids = some(live.running().size());
        ids.forEach(live::stop);
        live.seeds(nextPort, nextPort + 1, nextPort + 2);
        for (String id : ids) {
            live.start(id, nextPort++);
            pause();
        }
    }
}

package io.dynamo.tests.health;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Option;
import io.dynamo.api.QuorumException;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.testkit.internal.VirtualCluster;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** While no primary can read a key, the "not found" of its fallbacks does not count (traps T30). */
class UnreadablePrimariesTest {
    private final VirtualCluster cluster =
            Layout.FIVE_NODES.start(1, DynamoConfig.empty().with("cache.bytes", "0"));
    private final String key = IntStream.range(0, 100)
            .mapToObj(i -> "key" + i)
            .filter(candidate -> !primaries(candidate).contains("a"))
            .findFirst()
            .orElseThrow();
    private final Store<String> balances =
            cluster.open("a").store(SequentialCalls.STORE, Codec.utf8(), Reconciler.siblings());

    private List<String> primaries(String of) {
        return Layout.FIVE_NODES.primaries(cluster, of);
    }

    private void storeAndInject(SingleFault fault, Duration length) {
        balances.put(key, "100", Option.w(3));
        primaries(key).forEach(node -> fault.inject(cluster, node, length, new SplittableRandom(1)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void stallShorterThanTheTimeout_onlyDelaysACall(boolean isUpdate) {
        storeAndInject(SingleFault.STALLED_DISK, ofMillis(2_500));
        // An earlier read blocks the lanes, until the primaries refuse further reads as stuck.
        var unused = balances.async().get(key, Option.r(3));
        cluster.run(ofMillis(1_500));

        Optional<String> result = isUpdate
                ? balances.update(key, old -> Optional.of(old.orElse("0") + "+1"))
                : balances.get(key).value();

        assertThat(result).contains(isUpdate ? "100+1" : "100");
    }

    /** Until their lanes count as stuck, the primaries are silent, so that the failure detector suspects them. */
    @Test
    void stall_thatMakesThePrimariesSuspected_neverReadsAsMissing() {
        storeAndInject(SingleFault.STALLED_DISK, ofSeconds(10));
        for (int i = 0; i < 20; i++) {
            var unused = balances.async().get("other" + i, Option.r(3));
        }
        cluster.run(ofMillis(300));

        assertThatThrownBy(() -> balances.get(key)).isInstanceOf(QuorumException.class);
    }

    /** By the time of the read, the primaries also report that their storage has failed. */
    @ParameterizedTest
    @EnumSource(names = {"STALLED_DISK", "DEAD_DISK"})
    void longFault_failsARead(SingleFault fault) {
        storeAndInject(fault, ofSeconds(30));
        cluster.run(ofSeconds(20));

        assertThatThrownBy(() -> balances.get(key)).isInstanceOf(QuorumException.class);

        cluster.run(ofSeconds(11));
        assertThat(balances.get(key).value()).contains("100");
    }
}

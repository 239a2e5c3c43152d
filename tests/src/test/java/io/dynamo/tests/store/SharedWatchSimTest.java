package io.dynamo.tests.store;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.Watch;
import io.dynamo.core.codec.MessageFrame;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.testkit.internal.VirtualCluster;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Opens several watches of one key, in virtual time. */
class SharedWatchSimTest {
    private final VirtualCluster cluster =
            VirtualCluster.start(1, 3, DynamoConfig.empty().with("storage.engine", "memory"));
    private final List<String> calls = new ArrayList<>();

    private Store<String> notes(String id) {
        return cluster.open(id).store("notes", Codec.utf8(), Reconciler.siblings());
    }

    private Watch watch(Option... options) {
        return notes("a").watch("k", read -> calls.addAll(read.siblings()), options);
    }

    @Test
    void watches_openedWhileTheKeyChanges_beginWithTheCurrentValue_andThenShareTheirReads() {
        Watch first = watch();
        for (int i = 0; i < 50; i++) {
            notes("b").put("k", "v" + i);
            List<String> own = new ArrayList<>();
            notes("a").watch("k", read -> {
                own.addAll(read.siblings());
                calls.addAll(read.siblings());
            });
            assertThat(own).containsExactly("v" + i);
        }
        cluster.run(ofMillis(200));
        first.close();
        calls.clear();
        long before = cluster.core("a").stats().reads();
        notes("b").put("k", "last");
        cluster.run(ofMillis(200));

        assertThat(calls).hasSize(50).containsOnly("last");
        assertThat(cluster.core("a").stats().reads() - before).isBetween(1L, 2L);
    }

    @Test
    void newWatch_thatIsAheadOfTheOthers_doesNotGoBack() {
        Context old = notes("b").put("k", "old", Option.w(3)).context();
        watch(Option.r(1));
        cluster.network()
                .setLossRule((from, to, frame) -> MessageFrame.open(frame).message() instanceof PutReplicaRequest);
        Context newer = notes("b").put("k", "new", old, Option.w(1)).context();
        List<String> own = new ArrayList<>();
        notes("a").watch("k", read -> own.addAll(read.siblings()), Option.r(1), Option.session(newer));
        cluster.isolate("a");
        cluster.run(ofSeconds(6));

        assertThat(own).containsExactly("new");
    }

    @Test
    void watches_withDifferentQuorums_failIndependently() {
        Watch strict = watch(Option.r(3));
        Watch usual = watch();
        cluster.crash("c");
        notes("b").put("k", "v");
        cluster.run(ofSeconds(15));

        assertThat(strict.problem()).isPresent();
        assertThat(usual.problem()).isEmpty();
        assertThat(calls).containsExactly("v");
    }
}

package io.dynamo.tests.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Codec;
import io.dynamo.api.DynamoException;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.core.coordinator.LocalPage;
import io.dynamo.testkit.internal.SimulationProfile;
import io.dynamo.testkit.internal.VirtualCluster;
import io.dynamo.tests.sim.GroupWatchChecker.Group;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests what the checker of group watches expects of groups that take several pages. */
class GroupWatchCheckerTest {
    private static final Duration PAUSE = Duration.ofSeconds(2);
    private static final String FIRST = GroupWatches.PREFIX + "1";
    private static final String SECOND = GroupWatches.PREFIX + "2";
    private static final String THIRD = GroupWatches.PREFIX + "3";

    private final VirtualCluster cluster = new VirtualCluster(1, SimulationProfile.calm());
    private final InvariantChecker checker = new InvariantChecker(cluster, SimulationProfile.calm());

    @Test
    void watch_owesNoRemoval_ofAKeyThatOnlyAFailedAttemptReported() {
        cluster.settle();
        Store<String> store = cluster.open("a").store(Plan.SIBLINGS, Codec.utf8(), Reconciler.siblings());
        store.put(FIRST, "x".repeat(LocalPage.BYTES_MAX));
        store.put(SECOND, "on the second page");
        GroupWatchChecker<String> watch = watch(name -> {
            if (name.endsWith(FIRST)) {
                cluster.ids().forEach(id -> cluster.pause(id, PAUSE));
            }
        });
        assertThatThrownBy(watch::open).isInstanceOf(DynamoException.class);
        cluster.run(PAUSE);
        cluster.settle();

        store.delete(FIRST);
        watch.open();
        watch.awaitLastState();

        assertThat(checker.judge()).noneMatch(found -> found.startsWith("WATCH"));
    }

    @Test
    void changeWithoutWakeUp_mayWaitFiveSecondsPerPage() {
        cluster.settle();
        Store<String> store = cluster.open("a").store(Plan.SIBLINGS, Codec.utf8(), Reconciler.siblings());
        store.put(FIRST, "x".repeat(LocalPage.BYTES_MAX));
        store.put(SECOND, "x".repeat(LocalPage.BYTES_MAX));
        store.put(THIRD, "on the third page");
        GroupWatchChecker<String> watch = watch(name -> {});
        watch.open();

        store.delete(THIRD);
        watch.awaitLastState();

        assertThat(checker.judge()).noneMatch(found -> found.startsWith("WATCH"));
    }

    private GroupWatchChecker<String> watch(Consumer<String> listener) {
        Group<String> group = new Group<>(
                Plan.SIBLINGS,
                Stream.of(FIRST, SECOND, THIRD)
                        .map(key -> Plan.SIBLINGS + "/" + key)
                        .toList(),
                Codec.utf8(),
                Reconciler.siblings(),
                read -> read.siblings().size(),
                (watcher, name) -> read -> listener.accept(name));
        Watcher<String> watcher = new Watcher<>(cluster.scheduler(), "watcher", true, () -> WatchChecker.open(cluster));
        return new GroupWatchChecker<>(cluster, checker, group, watcher);
    }
}

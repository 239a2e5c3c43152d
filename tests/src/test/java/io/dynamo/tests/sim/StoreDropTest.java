package io.dynamo.tests.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.InvalidContextException;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.admin.ClusterChange;
import io.dynamo.api.admin.StoreDrop;
import io.dynamo.api.admin.StoreMode;
import io.dynamo.api.admin.StoreQuorum;
import io.dynamo.api.admin.StoreView;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.spi.KeySpace;
import io.dynamo.testkit.internal.VirtualCluster;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Semaphore;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Drops a store while members are away, and defines it anew (ADR 0057). */
class StoreDropTest {

    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final String OLD = "before the drop";
    private static final int KEYS = 12;
    /** Further puts would be queued. Those that are sent after the drop create the store anew, like any later put. */
    private static final int OPEN_PUTS_MAX = 16;

    private static final DynamoConfig CONFIG = DynamoConfig.of(
            Map.of("storage.engine", "rocksdb", "cluster.partitions", "8", "anti-entropy.interval", "2s"));

    private enum Absence {
        ISOLATED,
        CRASHED,
        LATE_FRAMES,
        PAUSED,
        OLD_COPY,
        CRASH_WHILE_DELETING,
        SLOW_DISK,
        FULL_DISK
    }

    private VirtualCluster cluster;
    private boolean isLoaded;

    @ParameterizedTest
    @ValueSource(longs = {0, 3})
    @Tag("deep")
    void member_thatWasAway_bringsNothingBack(long seed) {
        Random random = new Random(seed * 7_919);
        Absence absence = Absence.values()[(int) (seed % Absence.values().length)];
        cluster = VirtualCluster.start(seed, random.nextInt(3, 6), CONFIG);
        fill(siblings("a", "doomed"), OLD);
        if (random.nextBoolean()) {
            change(new StoreQuorum("doomed", 2, 1, 1));
        }
        // Leaves hints or missed writes for b, of both stores.
        cluster.isolate("b");
        cluster.run(Duration.ofSeconds(4));
        fill(siblings("c", "doomed"), OLD);
        fill(siblings("c", "kept"), "kept");
        cluster.run(Duration.ofSeconds(1));
        cluster.snapshotDisk("c");
        cluster.reconnectAll();
        isLoaded = true;
        cluster.ids().forEach(id -> load(siblings(id, "doomed"), id, random, new Semaphore(OPEN_PUTS_MAX)));
        cluster.run(Duration.ofMillis(random.nextInt(300)));

        leave(absence, random);
        change(StoreDrop.of("doomed").forced());
        isLoaded = false;
        assertThat(cluster.open("a").admin().stores())
                .extracting(StoreView::name)
                .containsExactly("kept");
        Store<String> anew = cluster.open("a").store("doomed", Codec.utf8(), Reconciler.lastWriteWins());
        anew.put("k0", "new");
        if (absence == Absence.OLD_COPY) {
            cluster.restoreDisk("c");
        }
        cluster.heal();
        cluster.run(Duration.ofSeconds(15));

        assertThat(cluster.settle()).isTrue();
        assertThat(cluster.brokenInvariants()).isEmpty();
        assertThat(anew.keys(Option.r(3))).containsExactly("k0");
        assertThat(anew.get("k0").value()).contains("new");
        assertThat(siblings("b", "kept").keys()).hasSize(KEYS);
        cluster.ids().forEach(id -> assertOnlyTheNewStore(id, absence));
    }

    @Tag("nightly")
    @ParameterizedTest
    @MethodSource("seeds")
    void member_thatWasAway_bringsNothingBack_inAnyAbsence(long seed) {
        member_thatWasAway_bringsNothingBack(seed);
    }

    static LongStream seeds() {
        return LongStream.range(4, 68);
    }

    private void leave(Absence absence, Random random) {
        Duration time = Duration.ofMillis(random.nextInt(100, 6_000));
        switch (absence) {
            case ISOLATED -> cluster.isolate("c");
            case CRASHED -> cluster.crash("c");
            case LATE_FRAMES -> List.of("a", "b").forEach(to -> cluster.clog("c", to, time));
            case PAUSED -> cluster.pause("c", time);
            case OLD_COPY -> {}
            case CRASH_WHILE_DELETING -> crashWhileDeleting(random);
            case SLOW_DISK -> cluster.slowDisk("c", 30);
            case FULL_DISK -> {
                cluster.fillDisk("c", true);
                cluster.after(time, () -> cluster.fillDisk("c", false));
            }
        }
    }

    private void crashWhileDeleting(Random random) {
        boolean isDeleting = !cluster.core("c").services().stores().dropping().isEmpty();
        cluster.after(
                Duration.ofNanos(random.nextInt(isDeleting ? 8_000_000 : 200_000)),
                isDeleting ? () -> cluster.crash("c") : () -> crashWhileDeleting(random));
    }

    /** Reads and writes through a node until it has heard of the drop, so that requests are pending at that moment. */
    private void load(Store<String> store, String id, Random random, Semaphore puts) {
        if (isLoaded
                && cluster.core(id) != null
                && cluster.core(id).services().stores().of("doomed").generation() == 0) {
            store.async().get("k" + random.nextInt(KEYS), Option.askAll());
            String key = "p" + random.nextLong();
            if (puts.tryAcquire()) {
                store.async()
                        .put(key, OLD, Context.none(), Option.timeout(Duration.ofSeconds(8)))
                        .whenComplete((result, failure) -> puts.release());
            }
            cluster.after(Duration.ofMillis(random.nextInt(60)), () -> load(store, id, random, puts));
        }
    }

    private void assertOnlyTheNewStore(String id, Absence absence) {
        assertThat(cluster.open(id).admin().stores()).contains(new StoreView("doomed", StoreMode.LWW, 3));
        assertThat(cluster.core(id).hints().count()).isZero();
        for (KeySpace space : List.of(KeySpace.RECORDS, KeySpace.HINTS, KeySpace.MERKLE)) {
            var entries = cluster.machine(id).disk.scan(space, new byte[0], null);
            // After a crash, entries for expiry may stay until they are due.
            boolean mayStay = absence == Absence.CRASH_WHILE_DELETING && id.equals("c");
            assertThat(entries.stream()
                            .filter(entry -> !mayStay || !StoredKey.Queue.EXPIRY.contains(entry.getKey()))
                            .map(entry -> text(entry.getKey()))
                            .filter(key -> key.contains("doomed")))
                    .as("%s of %s", space, id)
                    .allMatch(key -> key.endsWith("k0"));
            assertThat(entries).noneMatch(entry -> text(entry.getValue()).contains(OLD));
        }
    }

    @Test
    void drop_isGuarded_andEndsContextsButNotHandles() {
        cluster = VirtualCluster.start(1, 3, CONFIG);
        Store<String> store = siblings("b", "doomed");
        Context old = store.put("k", OLD, Context.none()).context();

        assertThatThrownBy(() -> change(StoreDrop.of("doomed"))).hasMessageContainingAll("--force", "all its keys");
        assertThatThrownBy(() -> change(StoreDrop.of("domed").forced())).hasMessageContaining("domed does not exist");
        assertThat(store.get("k").value()).contains(OLD);
        cluster.crash("c");
        change(StoreDrop.of("doomed").forced());

        assertThat(siblings("c", "doomed").get("k", Option.r(1)).value()).isEmpty();
        for (Context context : List.of(old, Context.fromToken(old.toToken()))) {
            assertThatThrownBy(() -> store.put("k", OLD, context))
                    .isInstanceOf(InvalidContextException.class)
                    .hasMessageContaining("drop");
        }
        assertThat(store.update("k", value -> Optional.of(value.orElse("new")))).contains("new");
        cluster.ids().forEach(cluster::crash);
        cluster.heal();
        assertThat(cluster.settle()).isTrue();
        assertThat(siblings("c", "doomed").get("k").value()).contains("new");
    }

    @Test
    void drop_whileAJoinWaitsForAMember_endsAtOnce_andTheNewStoreMoves() {
        cluster = VirtualCluster.start(1, 3, CONFIG);
        fill(siblings("a", "doomed"), OLD);
        cluster.crash("c");
        cluster.open(cluster.join());

        change(StoreDrop.of("doomed").forced());
        Store<String> anew = cluster.open("d").store("doomed", Codec.utf8(), Reconciler.lastWriteWins());
        anew.put("k0", "new");
        cluster.heal();
        change(new StoreQuorum("doomed", 4, 4, 1));

        assertThat(anew.keys()).containsExactly("k0");
    }

    private void change(ClusterChange change) {
        cluster.await(cluster.open("a").admin().change(change), LIMIT);
    }

    private Store<String> siblings(String id, String name) {
        return cluster.open(id).store(name, Codec.utf8(), Reconciler.siblings());
    }

    private static void fill(Store<String> store, String value) {
        for (int key = 0; key < KEYS; key++) {
            store.put("k" + key, value, Context.none(), Option.expiresAfter(Duration.ofDays(1)));
        }
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }
}

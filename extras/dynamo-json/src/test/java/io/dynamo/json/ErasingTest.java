package io.dynamo.json;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.cart.AddWinsCart;
import io.dynamo.api.document.Document;
import io.dynamo.api.inspect.NodeInspector;
import io.dynamo.internal.operation.TombstoneMetadata;
import io.dynamo.testkit.SimulatedCluster;
import io.dynamo.testsupport.Tier;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Shows that a delete wins over a concurrent update, and that the deleted content leaves the disk (ADR 0045). */
class ErasingTest {
    record Home(String street, int floor, @Sum long visits) {}

    record Profile(String name, @Sum long coins, Set<String> friends, Map<String, Home> homes) {}

    /** Several times what a purge and a compaction wait for, which is less than three minutes. */
    private static final Duration LONG = Duration.ofMinutes(Tier.size(10, 60));

    private static final Profile NEW = new Profile("", 0, Set.of(), Map.of());
    private static final Profile FULL = new Profile(
            "secret",
            100,
            Set.of("secret friend"),
            Map.of("secret home", new Home("secret", 1, 5), "sea", new Home("secret", 2, 7)));
    private static final Profile CHANGES = new Profile("", 1, Set.of("bob"), Map.of("sea", new Home("Quay", 0, 1)));

    private final SimulatedCluster cluster =
            SimulatedCluster.start(1, 4, DynamoConfig.empty().with("cluster.partitions", 4));

    enum Delete {
        KEY(store -> store.delete("k")),
        CONTEXT(store -> store.delete("k", store.get("k").context())),
        UPDATE(store -> store.update("k", old -> Optional.empty())),
        START_OVER(store -> store.update("k", old -> Optional.of(Document.EMPTY)));

        final Consumer<Store<Document>> action;

        Delete(Consumer<Store<Document>> action) {
            this.action = action;
        }
    }

    @BeforeEach
    void create() {
        cluster.run(Duration.ofSeconds(3));
        profiles("a").update("k", old -> FULL, Option.w(3));
    }

    @ParameterizedTest
    @EnumSource
    void deleteThroughEveryNode_besideAnUpdate_wins(Delete delete) {
        updateBeside(() -> cluster.ids().stream()
                .filter(id -> !id.equals("a"))
                .forEach(id -> delete.action.accept(documents(id))));

        assertGone();
    }

    @Test
    void deleteWithAContext_afterAnUpdateThatItHasNotSeen_wins() {
        for (String id : cluster.ids()) {
            profiles("a").update("k", old -> FULL);
            Context seen = raw(id).get("k").context();
            updateBeside(() -> {});
            raw(id).delete("k", seen);

            assertGone();
        }
    }

    @Test
    void deleteByToken_besideAnUpdate_wins() {
        String token = raw("b").get("k").context().toToken();

        updateBeside(() -> raw("b").delete("k", Context.fromToken(token)));

        assertGone();
    }

    @Test
    void keyThatIsCreatedAnew_getsNeitherALateEdit_norItsOldContent() {
        updateBeside(() -> {
            profiles("b").delete("k");
            assertThat(profiles("b").get("k")).isEmpty();
            assertThat(raw("b").keys()).isEmpty();
            assertThat(raw("b").scan("")).isEmpty();
            profiles("c").update("k", old -> new Profile("", 10, Set.of("eve"), Map.of()));
        });

        assertThat(profiles("b").get("k")).contains(new Profile("", 10, Set.of("eve"), Map.of()));
    }

    @Test
    @Tag("nightly")
    void keyThatIsCreatedAndDeletedAllTheTime_staysSmall() {
        for (int i = 0; i < 300; i++) {
            Delete.CONTEXT.action.accept(documents("b"));
            cluster.run(Duration.ofSeconds(10));
            profiles("a").update("k", old -> CHANGES);
        }

        assertThat(raw("b").get("k").value().orElseThrow()).hasSizeLessThan(1_500);
    }

    @Test
    @Tag("deep")
    @Tag("nightly")
    void updateBeyondALongCut_thatNobodyReadsForLong_losesToTheDelete() {
        String primary = NodeInspector.of(cluster.open("a"))
                .place("profiles", "k")
                .preferenceList()
                .get(0);
        cluster.isolate(primary);
        cluster.run(Duration.ofSeconds(10));
        profiles(primary.equals("a") ? "b" : "a").delete("k");
        cluster.run(LONG);
        profiles(primary).update("k", ErasingTest::change, Option.r(1), Option.w(1));
        cluster.reconnectAll();
        cluster.run(LONG);

        assertGone();
    }

    @Test
    void deletedCart_keepsOnlyTheConcurrentAdd() {
        Store<AddWinsCart> carts = cluster.open("a").store("carts", AddWinsCart.CODEC, AddWinsCart.RECONCILER);
        carts.update("k", old -> Optional.of(AddWinsCart.EMPTY.add("book", 3).add("pen", 1)));
        Context seen = carts.get("k").context();
        carts.update("k", old -> old.map(cart -> cart.add("book", 1)));
        carts.delete("k", seen);

        assertThat(carts.get("k").value().orElseThrow().items()).isEqualTo(Map.of("book", 1));
    }

    @Test
    void deletedCounter_keepsOnlyTheConcurrentAdd() {
        Counters likes = Counters.open(cluster.open("a"), "likes");
        Store<Document> store = cluster.open("b").store("likes", Document.CODEC, Document.RECONCILER);
        likes.add("k", 100);
        Context seen = store.get("k").context();
        likes.add("k", 1);
        store.delete("k", seen);

        assertThat(likes.get("k")).isEqualTo(1);
    }

    @Test
    void removedElementsAndKeys_leaveTheStoredBytesAtOnce() {
        profiles("b").update("k", old -> CHANGES);

        assertThat(profiles("c").get("k")).contains(CHANGES);
        assertThat(stored()).doesNotContain("secret");
    }

    @Test
    void changeInsideAPartThatBecameNull_leavesWithTheNextUpdate() {
        Profile erased = new Profile("", 0, null, null);
        updateBeside(() -> profiles("b").update("k", old -> erased));

        profiles("b").update("k", old -> erased);

        assertThat(new String(raw("b").get("k").value().orElseThrow(), ISO_8859_1))
                .doesNotContain("Quay", "bob");
    }

    private void assertGone() {
        assertThat(profiles("b").get("k", Option.r(3))).isEmpty();
        assertThat(profiles("c").scan("")).isEmpty();
        cluster.run(Duration.ofSeconds(1));
        assertThat(stored()).doesNotContain("secret");
    }

    /** Returns the values and the tombstone metadata that the replicas hold. */
    private String stored() {
        return TombstoneMetadata.asSiblings(raw("d").get("k", Option.r(3)))
                .map(bytes -> new String(bytes, ISO_8859_1))
                .collect(Collectors.joining());
    }

    private void updateBeside(Runnable other) {
        LateEdit.beside(other, cluster.open("a"), "profiles", "k", NEW, ErasingTest::change);
    }

    private static Profile change(Profile old) {
        old.friends().add("bob");
        old.homes().compute("sea", (name, home) -> new Home("Quay", home.floor(), home.visits() + 1));
        return new Profile(old.name(), old.coins() + 1, old.friends(), old.homes());
    }

    private Records<Profile> profiles(String node) {
        return Records.open(cluster.open(node), "profiles", NEW);
    }

    private Store<Document> documents(String node) {
        return cluster.open(node).store("profiles", Document.CODEC, Document.RECONCILER);
    }

    private Store<byte[]> raw(String node) {
        return cluster.open(node).store("profiles", Codec.bytes(), Reconciler.siblings());
    }
}

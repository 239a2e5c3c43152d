package io.dynamo.tests.change;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.AsyncStore;
import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.admin.StoreDrop;
import io.dynamo.api.admin.StoreMode;
import io.dynamo.api.admin.StoreQuorum;
import io.dynamo.api.admin.StoreView;
import io.dynamo.api.document.Document;
import io.dynamo.internal.admin.MembershipMapper;
import io.dynamo.proto.ClusterStatus;
import io.dynamo.spi.Durability;
import io.dynamo.testkit.internal.VirtualHosts;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Stores come with a rolling deployment, and a contradiction fails only the opening of its store (ADR 0044). */
class NewStoreTest {

    private static final List<String> IDS = List.of("a", "b", "c");
    private static final Duration MOMENT = Duration.ofSeconds(2);

    private final VirtualHosts hosts = new VirtualHosts(1);
    private final Deployment live = new Deployment(hosts, "live", false).seeds(1, 2);

    @BeforeEach
    void start() {
        live.startAll(3, 1);
        live.write("a", 5);
    }

    private void restart(String id, String... settings) {
        live.stop(id);
        live.start(id, live.ports.get(id), settings);
        live.awaitReady();
    }

    private AsyncStore<String> orders(String id, Reconciler<String> reconciler) {
        return live.node(id).store("orders", Codec.utf8(), reconciler).async();
    }

    private void assertKnownEverywhere(String store, StoreMode mode, int n) {
        live.run(Duration.ofSeconds(10));
        for (String id : live.running()) {
            assertThat(live.node(id).admin().stores()).as(id).contains(new StoreView(store, mode, n));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "stores.orders.mode, lww",
        "stores.orders.n, 1",
        "stores.orders.n, 5",
        "stores.notes.n, 3",
        "stores.notes.timeout, 2s",
        "stores.notes.w, 1",
        "stores.notes.durability, one-of-n",
        "stores.notes.expires-after, 1h",
        "stores.notes.clock-truncation, 10"
    })
    @Tag("deep")
    void rollingDeployment_failsNoRequest(String setting, String value) {
        for (String id : IDS) {
            restart(id, setting, value);
            IDS.forEach(through -> live.write(through, 2));
        }

        live.assertWhole();
    }

    @Test
    void definition_ofAStoreWithoutWrites_isSyncedOnAllNodes() {
        live.run(Duration.ofSeconds(10));
        live.engines.values().forEach(engine -> engine.askedFor.clear());

        orders("a", Reconciler.lastWriteWins());
        live.run(Duration.ofMillis(100));

        live.engines.forEach((id, engine) -> assertThat(engine.askedFor).as(id).containsOnly(Durability.SYNC));
    }

    @Test
    void lastWriteWins_inCodeOnOneNode_isLearnedAndKept() {
        AsyncStore<String> orders = orders("a", Reconciler.lastWriteWins());
        for (int put = 1; put <= 101; put++) {
            hosts.await(orders.put("k", "value " + put, Context.none()));
        }
        live.stop("a", "b", "c");
        live.start("c", 3);

        assertThatThrownBy(() -> orders("c", Reconciler.siblings()))
                .hasMessageContaining("store orders is defined with mode = lww");
    }

    @ParameterizedTest
    @CsvSource({"mode, lww, siblings", "n, 1, 3", "n, 5, 3"})
    void contradiction_evenOnAnEmptyDisk_failsOnlyTheOpening(String setting, String value, String defined) {
        live.stop("a");
        live.engines.remove("a");
        live.start("a", 1, "stores.notes." + setting, value);
        live.awaitReady();

        assertThatThrownBy(() -> live.notes("a"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(
                        "stores.notes.%s = %s is configured, but the cluster has defined %s", setting, value, defined);
        hosts.await(orders("a", Reconciler.siblings()).put("k", "value", Context.none()));
        live.write("b", 5);
        assertKnownEverywhere("notes", StoreMode.SIBLINGS, 3);
        restart("a");
        live.assertWhole();
    }

    @Test
    void ownN_isLearnedByOldFilesAndJoiners_andKeepsEarlyWrites() {
        live.stop("c", "b");
        live.start("b", 2, "stores.orders.n", "1");
        live.run(Duration.ofSeconds(10));
        List<String> keys = IntStream.range(0, 20).mapToObj(i -> "k" + i).toList();
        keys.forEach(key -> hosts.await(orders("b", Reconciler.siblings()).put(key, "early", Context.none())));
        assertThat(live.node("b").admin().members().quorum("orders"))
                .as("while a member is down")
                .isEqualTo(new StoreQuorum("orders", 3, 2, 2));

        live.stop("b");
        live.start("b", 2);
        live.start("c", 3);
        live.start("d", 4);
        live.awaitReady();
        live.run(Duration.ofSeconds(20));

        assertKnownEverywhere("orders", StoreMode.SIBLINGS, 1);
        for (String key : keys) {
            assertThat(hosts.await(orders("d", Reconciler.siblings()).get(key)).value())
                    .contains("early");
        }
    }

    @Test
    void storeWithOnlyATimeout_followsAChangedDefault_onAllNodes() {
        restart("a", "stores.notes.timeout", "2s");

        hosts.await(live.node("b").admin().change(new StoreQuorum("", 2, 1, 2)));

        for (String id : IDS) {
            assertThat(live.node(id).admin().members().quorum("notes")).isEqualTo(new StoreQuorum("notes", 2, 1, 2));
        }
    }

    @Test
    void twoDefinitionsAtOnce_siblingsWin_andTheOtherUserFailsByName() {
        AsyncStore<String> last = orders("a", Reconciler.lastWriteWins());
        AsyncStore<String> all = orders("b", Reconciler.siblings());
        hosts.await(all.put("k", "one", Context.none()));
        hosts.await(all.put("k", "two", Context.none()));

        assertKnownEverywhere("orders", StoreMode.SIBLINGS, 3);
        assertThat(hosts.await(all.get("k")).siblings()).containsExactlyInAnyOrder("one", "two");
        assertThatThrownBy(() -> hosts.await(last.put("k", "three", Context.none())))
                .hasMessageContaining("store orders is defined with mode = siblings");
    }

    @Test
    void storeOfDocuments_isKnownAsOne_withoutTheNodeThatOpenedIt() {
        live.stop("c");
        live.node("a").store("carts", Document.CODEC, Document.RECONCILER);
        live.run(MOMENT);
        live.stop("a", "b");
        live.start("b", 2);
        live.start("c", 3);
        live.run(Duration.ofSeconds(10));
        live.stop("b");

        ClusterStatus status = hosts.await(live.node("c").admin().status());

        assertThat(MembershipMapper.isDocumentStore(status, "carts")).isTrue();
        assertThat(MembershipMapper.isDocumentStore(status, "notes")).isFalse();
    }

    @Test
    void nodeThatMissedTheDefinition_cannotOverruleIt() {
        live.stop("c");
        orders("a", Reconciler.lastWriteWins());
        live.run(MOMENT);
        live.stop("a", "b");
        live.start("c", 3, "stores.orders.mode", "siblings");
        AsyncStore<String> all = orders("c", Reconciler.siblings());
        live.start("a", 1);
        live.start("b", 2);

        assertKnownEverywhere("orders", StoreMode.LWW, 3);
        assertThatThrownBy(() -> hosts.await(all.get("k")))
                .hasMessageContaining("store orders is defined with mode = lww");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void storeFirstWrittenWithoutPeers_isListed(boolean restarts) {
        live.stop("a", "b", "c");
        live.start("c", 3);
        hosts.await(orders("c", Reconciler.siblings()).put("k", "paid", Context.none(), Option.w(1)));
        if (restarts) {
            live.stop("c");
            live.start("c", 3);
        }
        List<StoreView> alone = live.node("c").admin().stores();
        live.start("a", 1);
        live.start("b", 2);

        assertKnownEverywhere("orders", StoreMode.SIBLINGS, 3);
        assertThat(alone).contains(new StoreView("orders", StoreMode.SIBLINGS, 3));

        hosts.await(live.node("a").admin().change(new StoreDrop("orders", true)));
        restart("c");
        assertThat(live.node("c").admin().stores()).extracting(StoreView::name).doesNotContain("orders");
    }
}

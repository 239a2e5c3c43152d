package io.dynamo.tests.tombstone;

import static io.dynamo.tests.scripted.TestCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Claims;
import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.inspect.NodeInspector;
import io.dynamo.core.versioning.Version;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.testkit.SimulatedCluster;
import io.dynamo.tests.scripted.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A key expires with the last of its siblings, and replicas agree on them even if one has dropped a sibling. */
class SiblingExpiryTest {

    private static final List<String> NODES = List.of("a", "b", "c");
    private static final Option BRIEF = Option.expiresAfter(Duration.ofSeconds(10));
    private static final Option LONG = Option.expiresAfter(Duration.ofSeconds(60));
    private static final Duration PAST_BRIEF = Duration.ofSeconds(13);

    /** Primaries drop expired values, but anti-entropy runs only on demand. */
    private static TestCluster dropping() {
        return TestCluster.of(3, "anti-entropy.interval", "1d", "tombstones.purge-interval", "5s");
    }

    @Test
    void siblings_expireWithTheLast_forEveryReader() {
        try (TestCluster cluster = dropping()) {
            cluster.text("a").put("{g}k", "brief", Context.none(), BRIEF);
            cluster.text("b").put("{g}k", "long", Context.none(), LONG);
            Store<String> c = cluster.text("c");
            List<Integer> watched = new ArrayList<>();
            c.watch("{g}k", read -> watched.add(read.siblings().size()));

            cluster.time.run(PAST_BRIEF);
            assertThat(c.get("{g}k").siblings()).containsExactlyInAnyOrder("brief", "long");
            assertThat(c.scan("{g}").flatMap(entry -> entry.read().siblings().stream()))
                    .containsExactlyInAnyOrder("brief", "long");
            assertThat(c.keys()).containsExactly("{g}k");

            cluster.time.run(Duration.ofSeconds(50));
            assertThat(c.get("{g}k").siblings()).isEmpty();
            assertThat(c.scan("{g}")).isEmpty();
            assertThat(c.keys()).isEmpty();
            assertThat(watched).containsExactly(2, 0);
            assertThat(cluster.values("a", "{g}k")).containsOnly("(deleted)");
        }
    }

    @Test
    void longestLivedSibling_passesOnTheOthersWhenReplaced_andEndsThemWhenDeleted() {
        try (TestCluster cluster = dropping()) {
            Store<String> a = cluster.text("a");
            a.put("k", "brief", Context.none(), BRIEF);
            Context longest = a.put("k", "long", Context.none(), LONG).context();
            cluster.time.run(PAST_BRIEF);

            longest = a.put("k", "longer", longest, LONG).context();
            assertThat(a.get("k").siblings()).containsExactlyInAnyOrder("brief", "longer");

            a.delete("k", longest);
            assertThat(a.get("k").siblings()).isEmpty();
            cluster.time.run(SECOND.multipliedBy(2));
            assertThat(cluster.values("b", "k")).containsOnly("(deleted)");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b"})
    void blindPut_toAnExpiredKey_bringsNothingBack(String coordinator) {
        try (TestCluster cluster = dropping()) {
            expireButKeepOnB(cluster);
            cluster.text(coordinator).put("k", "new", Context.none());
            assertThat(cluster.text("c").get("k", Option.r(3)).siblings()).containsExactly("new");
        }
    }

    @Test
    void extension_byACoordinatorThatIsSlightlyAhead_keepsAConcurrentChange() {
        try (TestCluster cluster = dropping()) {
            cluster.setClock("b", Duration.ofSeconds(20));
            cluster.restart("b");
            cluster.link();
            Context read =
                    cluster.text("a").put("k", "first", Context.none(), BRIEF).context();
            cluster.text("a").put("k", "brief", read, BRIEF, Option.w(3));
            cluster.text("b").put("k", "long", read, LONG);
            cluster.time.run(PAST_BRIEF);
            assertThat(cluster.text("c").get("k").siblings()).containsExactlyInAnyOrder("brief", "long");
        }
    }

    @Test
    void readRepair_ofAnExpiredKey_doesNotUndoADrop() {
        try (TestCluster cluster = dropping()) {
            expireButKeepOnB(cluster);
            assertThat(cluster.text("a").get("k", Option.r(3)).siblings()).isEmpty();
            cluster.time.run(Duration.ofMillis(10));
            assertThat(cluster.values("a", "k")).containsExactly("(deleted)");
        }
    }

    private static void expireButKeepOnB(TestCluster cluster) {
        cluster.restart("b", "tombstones.purge-interval", "off");
        cluster.link();
        cluster.text("a").put("k", "brief", Context.none(), BRIEF);
        cluster.time.run(PAST_BRIEF);
        assertThat(cluster.values("a", "k")).containsExactly("(deleted)");
        assertThat(cluster.values("b", "k")).containsExactly("brief");
    }

    @Test
    void primaryThatMissedTheLongerSibling_getsTheDroppedOneBack() {
        try (TestCluster cluster = dropping()) {
            cluster.text("a").put("k", "brief", Context.none(), BRIEF, Option.w(3));
            cluster.network.lose(message -> message.touches("c"));
            cluster.text("a").put("k", "long", Context.none(), LONG);
            cluster.time.run(PAST_BRIEF);
            assertThat(cluster.values("c", "k")).containsExactly("(deleted)");

            cluster.network.heal();
            cluster.link();
            assertThat(cluster.text("c").get("k").siblings()).containsExactlyInAnyOrder("brief", "long");
            assertRestored(cluster);
        }
    }

    @Test
    void droppedSibling_isRestoredByAntiEntropy() {
        try (TestCluster cluster = dropping()) {
            dropOnlyOnC(cluster, "long");
            for (int partition = 0; partition < cluster.core("c").services().partitions(); partition++) {
                cluster.core("c").compareNow(partition, result -> {});
            }
            assertRestored(cluster);
        }
    }

    /** Replicas answer a read of a large record with its digest. */
    @ParameterizedTest
    @ValueSource(ints = {1, 5_000})
    void droppedSibling_isRestoredByReadRepair_andReachesAWatch(int length) {
        try (TestCluster cluster = dropping()) {
            dropOnlyOnC(cluster, "l".repeat(length));
            List<Integer> watched = new ArrayList<>();
            cluster.text("c").watch("k", read -> watched.add(read.siblings().size()), Option.r(1));

            assertThat(cluster.text("c").get("k").siblings()).contains("brief");
            assertRestored(cluster);
            cluster.time.run(Duration.ofSeconds(6));
            assertThat(watched).containsExactly(1, 2);
        }
    }

    /** Leaves all primaries with the same dots, but c without the value of one. */
    private static void dropOnlyOnC(TestCluster cluster, String longLived) {
        cluster.network.lose(message -> message.is(PutReplicaRequest.class));
        cluster.text("a").put("k", "brief", Context.none(), BRIEF, Option.w(1));
        cluster.text("b").put("k", longLived, Context.none(), LONG, Option.w(1));
        var brief = new PutReplicaRequest("notes", new byte[] {'k'}, cluster.held("a", "k"), false);
        var longer = new PutReplicaRequest("notes", new byte[] {'k'}, cluster.held("b", "k"), false);
        // The coordinators forget that the others have missed these writes.
        for (String id : List.of("a", "b")) {
            cluster.stop(id);
            cluster.start(id);
        }
        cluster.network.heal();
        cluster.link();
        cluster.inject("a", "b", brief);
        cluster.inject("a", "c", brief);
        cluster.inject("b", "a", longer);
        cluster.time.run(PAST_BRIEF);
        cluster.inject("b", "c", longer);
        cluster.time.run(SECOND);
        assertThat(cluster.values("c", "k")).containsExactly("(deleted)", longLived);
    }

    private static void assertRestored(TestCluster cluster) {
        cluster.time.run(SECOND.multipliedBy(3));
        NODES.forEach(id -> assertThat(cluster.values(id, "k")).hasSize(2).contains("brief"));
    }

    @Test
    void blindPut_isNotEndedByTheDefaultLifetimeOfAnUpdateThatHasMissedIt() {
        DynamoConfig config = DynamoConfig.empty().with("cluster.partitions", 8).with("stores.s.expires-after", "30s");
        SimulatedCluster cluster = SimulatedCluster.start(5, 5, config);
        List<String> nodes = NodeInspector.of(cluster.node("a")).place("s", "k").preferenceList();
        Store<String> large = cluster.node(nodes.get(0)).store("s", Codec.utf8(), String::concat);
        Store<String> small = cluster.node(nodes.get(2)).store("s", Codec.utf8(), String::concat);
        large.delete("k", large.put("k", "deleted", Context.none()).context(), Option.w(3));
        cluster.isolate(nodes.get(2), nodes.get(3));
        cluster.run(Duration.ofSeconds(5));
        large.put("k", "year", Context.none(), Option.expiresAfter(Duration.ofDays(365)));
        cluster.run(SECOND);
        small.update("k", _ -> Optional.of("edit"));
        cluster.heal();

        cluster.run(Duration.ofSeconds(40));
        assertThat(large.get("k").siblings()).containsExactlyInAnyOrder("year", "edit");
    }

    @Test
    void claim_isNotEndedByALateBallotThatHasMissedIt() {
        try (TestCluster cluster = dropping()) {
            Claims a = Claims.open(cluster.node("a"), "names");
            Claims c = Claims.open(cluster.node("c"), "names");
            assertThat(c.owner("k")).isEmpty();
            cluster.network.hold(message -> message.touches("c") && !message.is(GetReplicaRequest.class));
            var late = c.async().claim("k", "late", BRIEF).toCompletableFuture();
            cluster.time.run(Duration.ofMillis(10));
            assertThat(a.claim("k", "owner")).isTrue();
            cluster.time.run(Duration.ofMillis(10));

            // The late claimant stores its ballot, and cannot read again.
            cluster.network.lose(message -> message.is(GetReplicaRequest.class));
            cluster.network.deliverHeld(1);
            cluster.time.run(Duration.ofSeconds(5));
            assertThat(late).isCompletedExceptionally();
            assertThat(cluster.held("a", "names", "k").versions()).hasSize(2);
            cluster.network.heal();

            cluster.time.run(Duration.ofMinutes(10));
            assertThat(a.owner("k")).contains("owner");
        }
    }

    @Test
    void lastWriteWins_loser_doesNotKeepTheWinnerOnDisk() {
        try (TestCluster cluster = dropping()) {
            Store<String> a = cluster.node("a").store("latest", TestCluster.TEXT, Reconciler.lastWriteWins());
            Store<String> b = cluster.node("b").store("latest", TestCluster.TEXT, Reconciler.lastWriteWins());
            cluster.network.hold(message -> message.is(PutReplicaRequest.class));
            b.put("k", "loser", Context.none(), Option.w(1));
            cluster.time.run(Duration.ofMillis(10));
            a.put("k", "winner", Context.none(), Option.w(1), BRIEF);
            cluster.network.heal();
            assertThat(a.get("k", Option.r(3)).value()).contains("winner");

            cluster.time.run(PAST_BRIEF);
            assertThat(a.get("k", Option.r(3)).value()).isEmpty();
            assertThat(cluster.held("a", "latest", "k").versions())
                    .extracting(Version::valueBytes)
                    .containsExactlyInAnyOrder(0, "loser".length());
        }
    }
}

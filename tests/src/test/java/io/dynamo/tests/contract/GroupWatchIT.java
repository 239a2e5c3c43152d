package io.dynamo.tests.contract;

import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.Dynamo;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.Watch;
import io.dynamo.api.inspect.NodeInspector;
import io.dynamo.json.Counters;
import io.dynamo.json.Records;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The contract of a group watch on five nodes: at a primary of the group, at another node, and from a client. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class GroupWatchIT {
    private GrpcCluster nodes;
    private Dynamo client;

    enum Place {
        PRIMARY,
        OTHER_NODE,
        CLIENT
    }

    record User(String status) {}

    @BeforeAll
    void open() {
        nodes = GrpcCluster.open(5, "stores.truncating.clock-truncation", "10");
        client = nodes.connect("30s");
    }

    @AfterAll
    void close() {
        client.close();
        nodes.close();
    }

    private Dynamo at(Place place, String store) {
        List<String> preferred =
                NodeInspector.of(nodes.cluster().node("a")).place(store, "{g}").preferenceList();
        return place == Place.CLIENT ? client : nodes.cluster().node(preferred.get(place == Place.PRIMARY ? 0 : 4));
    }

    private Store<String> texts(Place place, String name) {
        return at(place, name).store(name, Codec.utf8(), Reconciler.siblings());
    }

    private static String next(BlockingQueue<String> calls) throws InterruptedException {
        return calls.poll(30, TimeUnit.SECONDS);
    }

    @ParameterizedTest
    @EnumSource
    void store_deliversExistingKeys_thenWritesDeletesAndExpiry(Place place) throws InterruptedException {
        Store<String> writer = texts(Place.PRIMARY, "texts-" + place);
        BlockingQueue<String> calls = new LinkedBlockingQueue<>();
        writer.put("{g}a1", "old");

        try (Watch watch = texts(place, "texts-" + place)
                .watchGroup(
                        "{g}a",
                        (key, read) -> calls.add(
                                key + read.siblings().stream().sorted().toList()))) {
            assertThat(calls.poll()).isEqualTo("{g}a1[old]");
            writer.put("{g}b", "outside the prefix");
            writer.put("{g}a2", "new");
            assertThat(next(calls)).isEqualTo("{g}a2[new]");
            writer.put("{g}a1", "sibling", Context.none());
            assertThat(next(calls)).isEqualTo("{g}a1[old, sibling]");
            writer.delete("{g}a1");
            assertThat(next(calls)).isEqualTo("{g}a1[]");

            writer.put("{g}a2", "brief", Option.expiresAfter(ofMillis(100)));
            String first = next(calls);
            assertThat(first.contains("brief") ? next(calls) : first).isEqualTo("{g}a2[]");
            assertThat(watch.problem()).isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource
    void records_areWatched_despiteOneOfAnotherClass(Place place) throws InterruptedException {
        record Other(Set<Integer> status) {}
        String name = "users-" + place;
        Records<User> users = Records.open(at(place, name), name, new User(""));
        Records.open(client, name, new Other(Set.of())).put("{g}odd", new Other(Set.of(1)));
        users.put("{g}bob", new User("here"));
        BlockingQueue<String> calls = new LinkedBlockingQueue<>();

        try (Watch watch = users.watchGroup(
                "{g}",
                (key, user) -> calls.add(key + " " + user.map(User::status).orElse("left")))) {
            assertThat(calls.poll()).isEqualTo("{g}bob here");
            assertThat(watch.problem().orElseThrow()).hasMessageContaining("{g}odd");
            users.put("{g}ann", new User("here"));
            assertThat(next(calls)).isEqualTo("{g}ann here");
            users.delete("{g}ann");
            assertThat(next(calls)).isEqualTo("{g}ann left");

            users.put("{g}bob", new User("leaving"), Option.expiresAfter(ofMillis(100)));
            String first = next(calls);
            assertThat(first.endsWith("leaving") ? next(calls) : first).isEqualTo("{g}bob left");
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("deep")
    void counters_areWatched_byAListenerThatUsesTheStoreAndThrows(Place place) throws InterruptedException {
        Counters likes = Counters.open(at(place, "likes-" + place), "likes-" + place);
        BlockingQueue<String> calls = new LinkedBlockingQueue<>();
        likes.add("{g}k", 1);

        try (Watch watch = likes.watchGroup("{g}", (key, total) -> {
            calls.add(key + total);
            if (total == 1) {
                likes.add(key, 1);
            } else if (total == 2) {
                likes.delete(key);
                throw new AssertionError("thrown by the test's listener");
            }
        })) {
            assertThat(List.of(next(calls), next(calls), next(calls))).containsExactly("{g}k1", "{g}k2", "{g}k0");
            assertThat(watch.problem()).isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource
    void misuse_isRefused(Place place) {
        Store<String> store = texts(place, "misused");
        for (String prefix : List.of("", "room", "{room", "{}room", "a{room}")) {
            assertThatThrownBy(() -> store.watchGroup(prefix, (key, read) -> {}))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("must begin with a group");
        }
        StoreFixture.assertRefused("after", () -> store.watchGroup("{g}", (key, read) -> {}, Option.after("{g}a")));
        assertThatThrownBy(() -> texts(place, "truncating").watchGroup("{g}", (key, read) -> {}))
                .hasMessageContaining("clock-truncation");
    }
}

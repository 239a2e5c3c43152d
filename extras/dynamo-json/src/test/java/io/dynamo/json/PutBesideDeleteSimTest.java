package io.dynamo.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Option;
import io.dynamo.api.Watch;
import io.dynamo.api.inspect.NodeInspector;
import io.dynamo.testkit.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the later of a put and a delete decides, when a network partition separates them. */
class PutBesideDeleteSimTest {
    record Profile(
            String name, String city, Set<String> tags, @Sum long visits) {
        Profile in(String other) {
            return new Profile(name, other, tags, visits);
        }
    }

    private static final String KEY = "{g}k";
    private static final Profile NEW = new Profile("", "", Set.of(), 0);
    private static final Profile OLD = new Profile("old", "Paris", Set.of("x", "y"), 7);
    private static final Profile FRESH = new Profile("new", "Paris", Set.of("x", "z"), 7);
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final SimulatedCluster cluster =
            SimulatedCluster.start(6, 5, DynamoConfig.empty().with("cluster.partitions", 8));
    private final List<String> nodes =
            NodeInspector.of(cluster.node("a")).place("profiles", KEY).preferenceList();
    private final Records<Profile> large = Records.open(cluster.node(nodes.get(0)), "profiles", NEW);
    private final Records<Profile> small = Records.open(cluster.node(nodes.get(2)), "profiles", NEW);

    @BeforeEach
    void partition() {
        large.update(KEY, none -> OLD, Option.w(3));
        cluster.isolate(nodes.get(2), nodes.get(3));
        cluster.run(Duration.ofSeconds(10));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void laterPut_isKeptWhole_forEveryReader(boolean isEqual) {
        Profile put = isEqual ? OLD : FRESH;
        List<Optional<Profile>> watched = new ArrayList<>();
        try (Watch unused = large.watch(KEY, watched::add)) {
            runAndHeal(() -> large.delete(KEY), () -> small.put(KEY, put));
            cluster.run(Duration.ofSeconds(40));
        }

        assertThat(watched).last().isEqualTo(Optional.of(put));
        assertThat(large.get(KEY)).contains(put);
        assertThat(large.scan("{g}")).containsExactly(Map.entry(KEY, put));
        assertThat(large.getAll(List.of(KEY))).containsEntry(KEY, put);
        assertThat(large.update(KEY, old -> old.in("Rome"))).isEqualTo(put.in("Rome"));
        large.delete(KEY);
        assertThat(small.get(KEY)).isEmpty();
    }

    @Test
    void laterDelete_wins_evenOverAnEditAfterIt() {
        runAndHeal(
                () -> small.put(KEY, FRESH), () -> large.delete(KEY), () -> small.update(KEY, old -> old.in("Rome")));

        assertThat(large.get(KEY)).isEmpty();
        assertThat(large.update(KEY, old -> old)).isEqualTo(NEW);
    }

    @Test
    void repeatedDelete_winsOverAPutBetweenThem() {
        runAndHeal(() -> large.delete(KEY), () -> small.put(KEY, FRESH), () -> large.delete(KEY));

        assertThat(large.get(KEY)).isEmpty();
    }

    @Test
    void editAfterALaterPut_isKept() {
        runAndHeal(
                () -> large.delete(KEY), () -> small.put(KEY, FRESH), () -> small.update(KEY, old -> old.in("Rome")));

        assertThat(large.get(KEY)).contains(FRESH.in("Rome"));
    }

    @Test
    void read_thatErasesALostEdit_isNoLaterDelete() {
        runAndHeal(
                this::deleteBesideAnEdit,
                () -> small.put(KEY, FRESH),
                () -> assertThat(large.get(KEY)).isEmpty());

        assertThat(large.get(KEY)).contains(FRESH);
    }

    @Test
    void laterPut_doesNotReviveAnEditThatLostToTheDelete() {
        runAndHeal(this::deleteBesideAnEdit, () -> small.put(KEY, FRESH));

        assertThat(large.get(KEY)).contains(FRESH);
    }

    private void deleteBesideAnEdit() {
        Records<Profile> other = Records.open(cluster.node(nodes.get(1)), "profiles", NEW);
        LateEdit.beside(
                () -> other.delete(KEY), cluster.node(nodes.get(0)), "profiles", KEY, NEW, old -> old.in("Rome"));
    }

    private void runAndHeal(Runnable... calls) {
        for (Runnable call : calls) {
            call.run();
            cluster.run(PAUSE);
        }
        cluster.heal();
        assertThat(cluster.settle()).isTrue();
    }
}

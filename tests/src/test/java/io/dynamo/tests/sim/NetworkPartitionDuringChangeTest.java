package io.dynamo.tests.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Context;
import io.dynamo.api.Option;
import io.dynamo.api.QuorumException;
import io.dynamo.api.WriteResult;
import io.dynamo.api.admin.ClusterAdmin.Phase;
import io.dynamo.core.ring.ClusterState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Any W members accept a write while partitions move, and the write survives the end of the change. */
class NetworkPartitionDuringChangeTest extends GrowingCluster {

    @ParameterizedTest(name = "{0}, cut in {1}")
    @CsvSource({"join, COPYING", "join, SWITCHING", "leave e, COPYING", "leave e, SWITCHING", "leave b, COPYING"})
    @Tag("deep")
    void twoMembers_acceptEveryWrite_beforeAndAfterTheyNoticeTheCut(String change, Phase phase) {
        begin(change);
        cutOff(List.of("a", "b"), phase);

        writeAll("early", 2);
        cluster.run(Duration.ofSeconds(10));
        writeAll("late", 2);

        repair();
        assertHas("early");
        assertHas("late");
    }

    /** The only copy may be on a node that deletes its records in the end. Its restart forgets all missed writes. */
    @ParameterizedTest(name = "{0}, cut in {1}, aborted: {2}")
    @CsvSource({"join, SWITCHING, false", "leave e, COPYING, true"})
    void writeToOneMember_survivesTheDeletionOfFormerRecords(String change, Phase phase, boolean isAborted) {
        begin(change);
        cutOff(List.of("a"), phase);
        cluster.run(Duration.ofSeconds(10));

        writeAll("alone", 1);
        cluster.stop("a");
        if (isAborted) {
            change("c", ClusterState::abort);
        }
        cluster.run(SECOND);
        cluster.restart("a");

        repair();
        assertHas("alone");
    }

    /** The other side may end that node's membership at any time, and its hints would be gone with it. */
    @ParameterizedTest(name = "{0}, cut in {1}")
    @CsvSource({"join, COPYING, f", "leave e, SWITCHING, e"})
    void nodeThatMayBeGone_doesNotCountAsASecondCopy(String change, Phase phase, String other) {
        begin(change);
        assertThat(cluster.runUntil(() -> cluster.node(other) != null, LIMIT)).isTrue();
        cutOff(List.of("a", other), phase);
        cluster.run(Duration.ofSeconds(10));

        for (int key = 0; key < KEYS; key++) {
            CompletionStage<WriteResult> write = notes("a").put("key" + key, "value", Context.none(), Option.w(2));
            assertThatThrownBy(() -> cluster.await(write, LIMIT)).isInstanceOf(QuorumException.class);
        }
    }

    private void begin(String change) {
        open(5, 3);
        if (change.equals("join")) {
            cluster.join();
        } else {
            var unused = cluster.members().change("c", state -> state.leave(change.substring("leave ".length())));
        }
    }

    private void cutOff(List<String> side, Phase phase) {
        assertThat(cluster.runUntil(
                        () -> side.stream()
                                .allMatch(
                                        id -> cluster.node(id).admin().members().phase() == phase),
                        LIMIT))
                .isTrue();
        for (String one : side) {
            cluster.ids().stream().filter(other -> !side.contains(other)).forEach(other -> {
                cluster.disconnect(one, other);
                cluster.disconnect(other, one);
            });
        }
    }

    /** Does not wait between the writes, so that all of them may begin before the cut is noticed. */
    private void writeAll(String value, int w) {
        List<CompletionStage<WriteResult>> writes = new ArrayList<>();
        for (int key = 0; key < KEYS; key++) {
            writes.add(notes("a").put(value + key, value, Context.none(), Option.w(w)));
            cluster.run(Duration.ofMillis(30));
        }
        writes.forEach(
                write -> assertThat(cluster.await(write, LIMIT).acknowledged()).hasSize(w));
    }

    private void repair() {
        cluster.reconnectAll();
        awaitSettled();
        cluster.run(Duration.ofSeconds(10));
    }
}

package io.dynamo.tests.sim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Starts a membership change while another one is in progress. */
@Tag("deep")
class OverlappingChangesTest extends GrowingCluster {

    @Test
    void writeAfterRemovalOfItsOnlyPrimary_survivesAChangeOfTheNextPrimary() {
        open(5, 1);
        cluster.wipe("e");
        // A member that is down keeps the change from ending.
        cluster.crash("d");
        cluster.run(SECOND.multipliedBy(5));
        change("a", state -> state.remove("e"));
        cluster.run(SECOND);
        write("new");
        cluster.run(SECOND.multipliedBy(5));
        change("a", state -> state.leave("c"));
        cluster.restart("d");
        awaitSettled();
        cluster.run(SECOND.multipliedBy(5));
        assertHas("new");
    }

    @Test
    void joiningNode_stopsWaitingForAMemberThatIsRemoved() {
        open(4, 3);
        cluster.wipe("d");
        cluster.run(SECOND.multipliedBy(5));
        String joining = cluster.join();
        cluster.run(SECOND.multipliedBy(10));
        assertThat(cluster.core(joining).membership().notAcceptedBy()).containsExactly("d");
        change("a", state -> state.remove("d"));
        awaitSettled();
    }
}

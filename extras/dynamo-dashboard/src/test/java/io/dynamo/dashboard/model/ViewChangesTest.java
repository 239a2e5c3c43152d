package io.dynamo.dashboard.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.inspect.NodeEvent.MemberChanged;
import io.dynamo.dashboard.backend.NodeIds;
import io.dynamo.proto.MemberStatus.State;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ViewChangesTest {

    private final EventLog log = new EventLog(new Journal(0));
    private final List<Runnable> later = new ArrayList<>();
    private final ViewChanges changes = new ViewChanges(log, NodeIds.PAPER, "f"::equals, later::add);

    @Test
    void sameChange_seenBySeveralNodes_isLoggedOnce() {
        for (String node : new String[] {"c", "a", "b"}) {
            changes.add(change(node, "e", State.UP, State.SUSPECTED));
            changes.add(change(node, "e", State.SUSPECTED, State.UNREACHABLE));
        }
        changes.add(change("e", "a", State.UNREACHABLE, State.UP));
        changes.add(change("e", "b", State.UNREACHABLE, State.UP));

        later.forEach(Runnable::run);
        assertThat(log.lines(0, 10))
                .extracting(EventLog.Line::text)
                .containsExactly("E can reach A and B again", "A, B and C cannot reach E");
    }

    @Test
    void silence_ofANodeThatLeaves_isNotLogged() {
        changes.add(change("a", "f", State.UP, State.UNREACHABLE));
        changes.add(change("f", "a", State.UP, State.UNREACHABLE));
        later.forEach(Runnable::run);

        assertThat(log.lines(0, 10)).isEmpty();
    }

    private static MemberChanged change(String node, String member, State from, State to) {
        return new MemberChanged(node, Instant.EPOCH, member, from, to, "");
    }
}

package io.dynamo.dashboard.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dynamo.api.MemberStatus.State;
import io.dynamo.api.NodeEvent.MemberChanged;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class ViewChangesTest {

    private final EventLog log = new EventLog(new Journal(0));
    private final ViewChanges changes = new ViewChanges(log);

    @Test
    void sameChange_seenBySeveralNodes_isLoggedOnce() {
        for (String node : new String[] {"c", "a", "b"}) {
            changes.add(change(node, "e", State.UP, State.SUSPECTED));
            changes.add(change(node, "e", State.SUSPECTED, State.UNREACHABLE));
        }
        changes.add(change("e", "a", State.UNREACHABLE, State.UP));
        changes.add(change("e", "b", State.UNREACHABLE, State.UP));

        await().atMost(Duration.ofSeconds(30)).until(() -> log.lines(0, 10).size() == 2);
        assertThat(log.lines(0, 10))
                .extracting(EventLog.Line::text)
                .containsExactly("E has an answer from A and B again", "A, B and C have no answer from E");
    }

    private static MemberChanged change(String node, String member, State from, State to) {
        return new MemberChanged(node, Instant.EPOCH, member, from, to, "");
    }
}

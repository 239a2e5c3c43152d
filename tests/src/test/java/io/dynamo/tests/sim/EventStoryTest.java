package io.dynamo.tests.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Context;
import io.dynamo.api.Option;
import io.dynamo.api.Trace;
import io.dynamo.api.inspect.EventSubscription;
import io.dynamo.api.inspect.NodeEvent;
import io.dynamo.api.inspect.NodeEvent.HintDelivered;
import io.dynamo.api.inspect.NodeEvent.HintStored;
import io.dynamo.api.inspect.NodeEvent.MemberChanged;
import io.dynamo.api.inspect.NodeEvent.RecordChanged;
import io.dynamo.api.inspect.NodeEvent.RequestDone;
import io.dynamo.testsupport.Golden;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Compares the events of a hinted handoff (Dynamo §4.6) with a golden text. {@code -Dgolden.write=true} rewrites it;
 * review the difference.
 */
class EventStoryTest {

    private static final String KEY = "cart";

    private final Transcript story = new Transcript(5);
    private final StringBuilder text = new StringBuilder();
    private final SortedSet<String> views = new TreeSet<>();

    @Test
    void hintedHandoff_emitsTheGoldenEvents() {
        String coordinator = story.primaries(KEY).get(0);
        String victim = story.primaries(KEY).get(2);
        story.cluster.ids().forEach(this::listen);

        narrate("A put while all nodes are up");
        Context seen = story.put(coordinator, KEY, "book", Context.none());
        narrate(victim + " crashes");
        story.cluster.crash(victim);
        story.cluster.run(Duration.ofSeconds(6));
        narrate("A put while " + victim + " is down");
        story.put(coordinator, KEY, "book+pen", seen, Option.w(3));
        narrate(victim + " restarts");
        story.cluster.restart(victim);
        // The node emits events from its start, long before it is ready.
        assertThat(story.cluster.runUntil(() -> story.cluster.node(victim) != null, Duration.ofSeconds(1)))
                .isTrue();
        listen(victim);
        story.cluster.run(Duration.ofSeconds(6));
        tellViews();

        Golden.check("events/hinted-handoff", text.toString());
    }

    private void listen(String id) {
        EventSubscription.open(Objects.requireNonNull(story.cluster.node(id)), this::hear)
                .watch("things", KEY);
        story.quiet();
    }

    private void narrate(String line) {
        tellViews();
        text.append("# ").append(line).append('\n');
    }

    /** The order in which nodes notice a change depends on their timers, and is not part of the story. */
    private void tellViews() {
        views.forEach(view -> text.append(view).append('\n'));
        views.clear();
    }

    private void hear(NodeEvent event) {
        String words = words(event);
        if (event instanceof MemberChanged member) {
            views.add(event.node() + ": sees " + member.member() + " " + member.to() + ", was " + member.from());
        } else if (words != null) {
            text.append(event.node()).append(": ").append(words).append('\n');
        }
    }

    private static @Nullable String words(NodeEvent event) {
        if (event instanceof RequestDone done) {
            StringBuilder lines = new StringBuilder(done.operation() + " " + done.key() + " "
                    + (done.ok() ? "succeeded" : "failed") + ", preference list "
                    + done.trace().preferenceList());
            for (Trace.Message message : done.trace().messages()) {
                lines.append("\n     ")
                        .append(message.from() + " -> " + message.to() + " " + message.kind())
                        .append(message.hintFor().isEmpty() ? "" : ", hint for " + message.hintFor())
                        .append(message.lost() ? ", lost" : "");
            }
            return lines.toString();
        }
        if (event instanceof RecordChanged changed) {
            return "stores "
                    + changed.record().versions().stream()
                            .map(version -> version.value()
                                            .map(value -> new String(value, StandardCharsets.UTF_8))
                                            .orElse("a tombstone")
                                    + " " + version.writtenBy())
                            .toList()
                    + (changed.record().hintFor().isEmpty()
                            ? ""
                            : ", hint for " + changed.record().hintFor());
        }
        if (event instanceof HintStored hint) {
            return "hint for " + hint.target() + " stored";
        }
        if (event instanceof HintDelivered hint) {
            return "hint for " + hint.target() + " delivered";
        }
        return null;
    }
}

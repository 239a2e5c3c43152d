package io.dynamo.dashboard.model;

import io.dynamo.api.inspect.NodeEvent;
import io.dynamo.dashboard.backend.NodeIds;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Collects the gossip exchanges between nodes (Dynamo §4.8), and publishes them in one batch per second. A membership
 * change proceeds in numbered steps, which spread by gossip. This class also tracks which nodes know the latest step,
 * so that the page can show how it spreads. Thread-safe.
 */
public final class GossipNews {

    private static final int KEPT_MAX = 1_000;
    private static final int SHOWN_MAX = 20;
    private static final long ROUND_MILLIS = 1_000;

    /**
     * One gossip exchange.
     *
     * @param from the node that started it
     * @param at milliseconds since 1970
     * @param changed whether the two nodes had different states
     */
    public record Talk(String from, String to, long at, boolean changed) {}

    private record Round(List<Talk> talks) {}

    /**
     * A node that knows the latest step of a membership change.
     *
     * @param by the node that it learned the step from; empty if this node made the step, or the source is unknown
     * @param at since when, in milliseconds since 1970
     */
    record Informed(String node, String by, long at) {}

    private final Journal journal;
    private final NodeIds ids;
    private final Deque<Talk> kept = new ArrayDeque<>();
    private final List<Talk> round = new ArrayList<>();
    private final Map<String, Informed> informed = new TreeMap<>();
    /** The highest step number seen so far; 0 before the first. */
    private long latestStep;

    GossipNews(Journal journal, NodeIds ids) {
        this.ids = ids;
        this.journal = journal;
    }

    void add(NodeEvent.GossipRound event) {
        add(new Talk(
                ids.format(event.node()), ids.format(event.to()), event.at().toEpochMilli(), event.changed()));
    }

    /** Records that a node has learned a step. The node that told it must know the step too. */
    synchronized void add(NodeEvent.ClusterChanged event) {
        Informed learner = new Informed(
                ids.format(event.node()),
                ids.format(event.learnedFrom()),
                event.at().toEpochMilli());
        if (advanceTo(event.number())) {
            informed.put(learner.node(), learner);
            if (!learner.by().isEmpty()) {
                informed.putIfAbsent(learner.by(), new Informed(learner.by(), /* by= */ "", learner.at()));
            }
        }
        if (!learner.by().isEmpty()) {
            add(new Talk(learner.by(), learner.node(), learner.at(), /* changed= */ true));
        }
    }

    /** Records a step found by polling a node. The node's event is missing if it came before the dashboard listened. */
    synchronized void recordKnownStep(String node, long number, long at) {
        if (advanceTo(number)) {
            informed.putIfAbsent(node, new Informed(node, /* by= */ "", at));
        }
    }

    /** Moves on to this step if it is newer, and returns whether it is now the latest. */
    private boolean advanceTo(long number) {
        if (number > latestStep) {
            latestStep = number;
            informed.clear();
        }
        return number == latestStep;
    }

    /** Returns whether a node is not yet known to have the latest step; false before the first step. */
    synchronized boolean isUninformed(String node) {
        return latestStep > 0 && !informed.containsKey(node);
    }

    synchronized List<Informed> informed() {
        return List.copyOf(informed.values());
    }

    /** Adds an exchange. If the current round (batch) is a second old, publishes it first and starts a new one. */
    private synchronized void add(Talk talk) {
        kept.addFirst(talk);
        if (kept.size() > KEPT_MAX) {
            kept.removeLast();
        }
        if (!round.isEmpty() && talk.at() - round.get(0).at() >= ROUND_MILLIS) {
            journal.append("gossip", new Round(talksToShow()));
            round.clear();
        }
        round.add(talk);
    }

    /**
     * Selects at most 20 of the hundreds of exchanges that a round may have, preferring those that carried a change.
     */
    private List<Talk> talksToShow() {
        return round.stream()
                .sorted(Comparator.comparing(Talk::changed).reversed())
                .limit(SHOWN_MAX)
                .toList();
    }

    /** Returns the last exchanges, newest first. */
    public synchronized List<Talk> recentTalks(int max) {
        return kept.stream().limit(max).toList();
    }
}

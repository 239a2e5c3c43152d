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
 * Collects the gossip between nodes (Dynamo §4.8), and publishes it once a second. Also tracks how the last step of a
 * cluster change has spread.
 *
 * <p>Thread-safe.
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
     * A node that knows the last step of a cluster change.
     *
     * @param by the node that it learned the step from; empty if it leads the change, or has emitted no event for it
     * @param at since when, in milliseconds since 1970
     */
    record Informed(String node, String by, long at) {}

    private final Journal journal;
    private final Deque<Talk> kept = new ArrayDeque<>();
    private final List<Talk> round = new ArrayList<>();
    private final Map<String, Informed> informed = new TreeMap<>();
    private long step;

    public GossipNews(Journal journal) {
        this.journal = journal;
    }

    void add(NodeEvent.GossipRound event) {
        add(new Talk(
                NodeIds.format(event.node()),
                NodeIds.format(event.to()),
                event.at().toEpochMilli(),
                event.changed()));
    }

    synchronized void add(NodeEvent.ClusterChanged event) {
        Informed learner = new Informed(
                NodeIds.format(event.node()),
                NodeIds.format(event.learnedFrom()),
                event.at().toEpochMilli());
        if (isLast(event.number())) {
            informed.put(learner.node(), learner);
            if (!learner.by().isEmpty()) {
                informed.putIfAbsent(learner.by(), new Informed(learner.by(), "", learner.at()));
            }
        }
        if (!learner.by().isEmpty()) {
            add(new Talk(learner.by(), learner.node(), learner.at(), true));
        }
    }

    /** Records that a node knows a step without an event for it: the node joined before the dashboard subscribed. */
    synchronized void knows(String node, long number, long at) {
        if (isLast(number)) {
            informed.putIfAbsent(node, new Informed(node, "", at));
        }
    }

    private boolean isLast(long number) {
        if (number > step) {
            step = number;
            informed.clear();
        }
        return number == step;
    }

    /** Returns whether a node is not yet known to have the last step of a change. */
    synchronized boolean isUninformed(String node) {
        return step > 0 && !informed.containsKey(node);
    }

    /** Returns the nodes that know the last step. */
    synchronized List<Informed> informed() {
        return List.copyOf(informed.values());
    }

    private synchronized void add(Talk talk) {
        kept.addFirst(talk);
        if (kept.size() > KEPT_MAX) {
            kept.removeLast();
        }
        if (!round.isEmpty() && talk.at() - round.get(0).at() >= ROUND_MILLIS) {
            journal.append("gossip", new Round(worthShowing()));
            round.clear();
        }
        round.add(talk);
    }

    /**
     * Limits the exchanges shown per round, preferring those that carried a change. A large cluster has hundreds each
     * second.
     */
    private List<Talk> worthShowing() {
        return round.stream()
                .sorted(Comparator.comparing(Talk::changed).reversed())
                .limit(SHOWN_MAX)
                .toList();
    }

    /** Returns the last exchanges, newest first. */
    public synchronized List<Talk> last(int max) {
        return kept.stream().limit(max).toList();
    }
}

package io.dynamo.dashboard.model;

import io.dynamo.api.NodeEvent;
import io.dynamo.dashboard.backend.NodeIds;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Collects which node told which other what it knows of the members (gossip, Dynamo §4.8), and passes it on once a second. It
 * also knows how the last step of a change of the cluster went round.
 *
 * <p>Thread: any.
 */
public final class GossipNews {

    private static final int KEPT_MAX = 1_000;
    private static final int SHOWN_MAX = 20;
    private static final long ROUND_MILLIS = 1_000;

    /**
     * One conversation.
     *
     * @param from the node that began it
     * @param to the other
     * @param at when, in milliseconds since 1970
     * @param changed whether the two knew different things
     */
    public record Talk(String from, String to, long at, boolean changed) {}

    private record Round(List<Talk> talks) {}

    /**
     * A node that knows the last step of a change of the cluster.
     *
     * @param node the node
     * @param by the node that told it; empty if this one leads the change, has joined with it, or has not told
     * @param at since when, in milliseconds since 1970
     */
    record Told(String node, String by, long at) {}

    private final Journal journal;
    private final Deque<Talk> kept = new ArrayDeque<>();
    private final List<Talk> round = new ArrayList<>();
    private final Map<String, Told> informed = new TreeMap<>();
    private long step;

    public GossipNews(Journal journal) {
        this.journal = journal;
    }

    void told(NodeEvent.GossipRound event) {
        add(new Talk(
                NodeIds.shown(event.node()),
                NodeIds.shown(event.to()),
                event.at().toEpochMilli(),
                event.changed()));
    }

    synchronized void told(NodeEvent.ClusterChanged event) {
        Told told = new Told(
                NodeIds.shown(event.node()),
                NodeIds.shown(event.toldBy()),
                event.at().toEpochMilli());
        if (isLast(event.number())) {
            informed.put(told.node(), told);
            if (!told.by().isEmpty()) {
                informed.putIfAbsent(told.by(), new Told(told.by(), "", told.at()));
            }
        }
        if (!told.by().isEmpty()) {
            add(new Talk(told.by(), told.node(), told.at(), true));
        }
    }

    /** Notes that a node knows a step which it has not told of: it had joined before anybody listened to it. */
    synchronized void knows(String node, long number, long at) {
        if (isLast(number)) {
            informed.putIfAbsent(node, new Told(node, "", at));
        }
    }

    private boolean isLast(long number) {
        if (number > step) {
            step = number;
            informed.clear();
        }
        return number == step;
    }

    /** Returns whether there was a change, and a node may not know its last step. */
    synchronized boolean isUninformed(String node) {
        return step > 0 && !informed.containsKey(node);
    }

    /** Returns the nodes that know the last step. */
    synchronized List<Told> informed() {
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

    /** In a large cluster hundreds of nodes talk each second; those with news come first. */
    private List<Talk> worthShowing() {
        return round.stream()
                .sorted(Comparator.comparing(Talk::changed).reversed())
                .limit(SHOWN_MAX)
                .toList();
    }

    /** Returns the last conversations, newest first. */
    public synchronized List<Talk> last(int max) {
        return kept.stream().limit(max).toList();
    }
}

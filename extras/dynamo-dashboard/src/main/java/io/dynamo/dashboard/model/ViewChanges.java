package io.dynamo.dashboard.model;

import io.dynamo.api.inspect.NodeEvent.MemberChanged;
import io.dynamo.dashboard.backend.NodeIds;
import io.dynamo.dashboard.model.EventLog.Kind;
import io.dynamo.proto.MemberStatus.State;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Logs that members have become unreachable or reachable again. Many nodes notice this at about the same time, so their
 * events are collected for 1.5 seconds and then summarized, as in "A, B and C cannot reach D". Thread-safe.
 */
final class ViewChanges {

    private static final long BATCH_MILLIS = 1_500;

    /** {@code node} has noticed that {@code member} is reachable again, or no longer reachable. */
    private record Change(String node, String member, boolean isUp) {}

    private final EventLog log;
    private final NodeIds ids;
    private final Predicate<String> isLeaving;
    private final Executor delayedExecutor;
    private final List<Change> changes = new ArrayList<>();

    /** Ignores members that are leaving or have left, because they are expected to become unresponsive. */
    ViewChanges(EventLog log, NodeIds ids, Predicate<String> isLeaving) {
        this(log, ids, isLeaving, CompletableFuture.delayedExecutor(BATCH_MILLIS, TimeUnit.MILLISECONDS));
    }

    ViewChanges(EventLog log, NodeIds ids, Predicate<String> isLeaving, Executor later) {
        this.ids = ids;
        this.isLeaving = isLeaving;
        this.log = log;
        this.delayedExecutor = later;
    }

    synchronized void add(MemberChanged event) {
        if (event.to() == State.PROBING || isLeaving.test(event.member()) || isLeaving.test(event.node())) {
            return;
        }
        if (changes.isEmpty()) {
            delayedExecutor.execute(this::flush);
        }
        Change change = new Change(ids.format(event.node()), ids.format(event.member()), event.to() == State.UP);
        if (!changes.contains(change)) {
            changes.add(change);
        }
    }

    /** Repeatedly logs the largest group of changes that share an observing node or an observed member. */
    private synchronized void flush() {
        for (boolean isUp : new boolean[] {false, true}) {
            List<Change> remaining = new ArrayList<>(
                    changes.stream().filter(change -> change.isUp() == isUp).toList());
            while (!remaining.isEmpty()) {
                List<Change> byMember = largestGroup(remaining, Change::member);
                List<Change> byNode = largestGroup(remaining, Change::node);
                List<Change> group = byNode.size() > byMember.size() ? byNode : byMember;
                log.add(Kind.GOSSIP, sentence(group), names(group, Change::node));
                remaining.removeAll(group);
            }
        }
        changes.clear();
    }

    private static List<Change> largestGroup(List<Change> changes, Function<Change, String> by) {
        Map<String, List<Change>> groups = new TreeMap<>();
        changes.forEach(change -> groups.computeIfAbsent(by.apply(change), ignored -> new ArrayList<>())
                .add(change));
        return groups.values().stream().max(Comparator.comparingInt(List::size)).orElse(List.of());
    }

    private static List<String> names(List<Change> group, Function<Change, String> name) {
        return group.stream().map(name).distinct().sorted().toList();
    }

    private static String sentence(List<Change> group) {
        List<String> nodes = names(group, Change::node);
        String members = Sentences.and(names(group, Change::member));
        return Sentences.and(nodes)
                + (group.get(0).isUp() ? " can reach " + members + " again" : " cannot reach " + members);
    }
}

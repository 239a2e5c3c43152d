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
 * Logs one line when several nodes notice at about the same time that a member is silent, or answers again.
 *
 * <p>Thread-safe.
 */
final class ViewChanges {

    private static final long MOMENT_MILLIS = 1_500;

    private record Change(String node, String member, boolean isUp) {}

    private final EventLog log;
    private final Predicate<String> isLeaving;
    private final Executor later;
    private final List<Change> changes = new ArrayList<>();

    /** Ignores members that are leaving or have left, because they are expected to fall silent. */
    ViewChanges(EventLog log, Predicate<String> isLeaving) {
        this(log, isLeaving, CompletableFuture.delayedExecutor(MOMENT_MILLIS, TimeUnit.MILLISECONDS));
    }

    ViewChanges(EventLog log, Predicate<String> isLeaving, Executor later) {
        this.isLeaving = isLeaving;
        this.log = log;
        this.later = later;
    }

    synchronized void add(MemberChanged event) {
        if (event.to() == State.PROBING || isLeaving.test(event.member()) || isLeaving.test(event.node())) {
            return;
        }
        if (changes.isEmpty()) {
            later.execute(this::flush);
        }
        Change change =
                new Change(NodeIds.format(event.node()), NodeIds.format(event.member()), event.to() == State.UP);
        if (!changes.contains(change)) {
            changes.add(change);
        }
    }

    private synchronized void flush() {
        for (boolean isUp : new boolean[] {false, true}) {
            List<Change> left = new ArrayList<>(
                    changes.stream().filter(change -> change.isUp() == isUp).toList());
            while (!left.isEmpty()) {
                List<Change> byMember = largest(left, Change::member);
                List<Change> byNode = largest(left, Change::node);
                List<Change> group = byNode.size() > byMember.size() ? byNode : byMember;
                log.add(Kind.GOSSIP, sentence(group), names(group, Change::node));
                left.removeAll(group);
            }
        }
        changes.clear();
    }

    private static List<Change> largest(List<Change> changes, Function<Change, String> by) {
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

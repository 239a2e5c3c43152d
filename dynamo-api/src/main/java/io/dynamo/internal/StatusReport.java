package io.dynamo.internal;

import io.dynamo.api.admin.ClusterAdmin.Member;
import io.dynamo.api.admin.ClusterAdmin.Membership;
import io.dynamo.api.admin.ClusterAdmin.Move;
import io.dynamo.api.admin.ClusterAdmin.Phase;
import io.dynamo.api.admin.ClusterStatus;
import io.dynamo.api.admin.ClusterStatus.Finding;
import io.dynamo.api.admin.ClusterStatus.Shortfall;
import io.dynamo.api.admin.NodeStatus;
import io.dynamo.api.admin.NodeStatus.Hints;
import io.dynamo.api.admin.StoreMode;
import io.dynamo.api.admin.StoreQuorum;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Lays the state of a cluster out in tables of plain values. As JSON it is the output of {@code dynamo status --json}, and
 * the source of the console's first page.
 *
 * @param healthy whether there is no problem
 * @param nodes all members, sorted by id
 * @param waiting the writes that wait at the members that have answered
 * @param change null if no partition moves
 * @param stores the stores that any member knows, sorted by name
 */
public record StatusReport(
        boolean healthy,
        List<Finding> problems,
        List<Finding> notes,
        List<Node> nodes,
        List<Shortfall> shortfalls,
        List<Waiting> waiting,
        @Nullable Change change,
        List<Store> stores) {

    /**
     * A member.
     *
     * @param state up, copying, leaving, recovering or failing if it has answered; otherwise silent, down or expected
     * @param figures null if it has not answered
     */
    public record Node(
            String id,
            String address,
            String zone,
            String state,
            @Nullable Figures figures) {}

    /** What a member reports about itself; see {@link NodeStatus}. */
    public record Figures(
            String version, long uptimeSeconds, long keys, long storageBytes, long heapBytes, long heapBytesMax) {}

    /** The number of keys, hints and missed writes together, that one node has to send to another. */
    public record Waiting(
            String holder,
            String target,
            long keys,
            @Nullable Long oldestSeconds) {}

    /** The change in progress: how many partitions move, and how many the members still have to copy or compare. */
    public record Change(String phase, long partitions, int copiesLeft, List<String> waitsFor) {}

    /** A store, with the quorum that its requests use now. */
    public record Store(String name, String mode, int n, int r, int w) {}

    /** {@return the report of a status} */
    public static StatusReport of(ClusterStatus status) {
        List<Finding> problems = status.problems();
        return new StatusReport(
                problems.isEmpty(),
                problems,
                status.notes(),
                status.membership().members().stream()
                        .map(member -> node(status, member))
                        .toList(),
                status.shortfalls(),
                status.nodes().stream()
                        .flatMap(node -> node.hints().stream().map(hints -> waiting(node, hints)))
                        .toList(),
                change(status.membership()),
                stores(status));
    }

    private static Node node(ClusterStatus status, Member member) {
        Figures figures = status.of(member.id())
                .map(node -> new Figures(
                        node.version(),
                        node.uptime().toSeconds(),
                        node.usage().keys(),
                        node.usage().storageBytes(),
                        node.usage().heapBytes(),
                        node.usage().heapBytesMax()))
                .orElse(null);
        return new Node(member.id(), member.address(), member.zone(), state(status, member), figures);
    }

    private static String state(ClusterStatus status, Member member) {
        String id = member.id();
        NodeStatus node = status.of(id).orElse(null);
        if (node == null) {
            boolean isLinked =
                    status.nodes().stream().anyMatch(other -> !other.unlinked().containsKey(id));
            return member.address().isEmpty() ? "expected" : isLinked ? "silent" : "down";
        } else if (!node.health().live() || !node.storageProblem().isEmpty()) {
            return "failing";
        } else if (!node.recovering().isEmpty()) {
            return "recovering";
        } else if (member.isLeaving()) {
            return "leaving";
        }
        boolean gains = status.membership().moves().stream()
                .anyMatch(move -> move.to().contains(id) && !move.from().contains(id));
        return gains && member.copying() > 0 ? "copying" : "up";
    }

    private static Waiting waiting(NodeStatus holder, Hints hints) {
        return new Waiting(
                holder.id(),
                hints.target(),
                hints.count() + hints.missedWrites(),
                hints.count() == 0 ? null : hints.oldest().toSeconds());
    }

    private static @Nullable Change change(Membership membership) {
        return membership.phase() == Phase.STABLE
                ? null
                : new Change(
                        lower(membership.phase()),
                        membership.moves().stream()
                                .map(Move::partition)
                                .distinct()
                                .count(),
                        membership.members().stream().mapToInt(Member::copying).sum(),
                        membership.waitsFor());
    }

    private static List<Store> stores(ClusterStatus status) {
        Map<String, StoreMode> modes = new TreeMap<>();
        status.nodes().stream()
                .flatMap(node -> node.stores().stream())
                .forEach(store -> modes.merge(
                        store.name(), store.mode(), (one, other) -> one == StoreMode.UNDECIDED ? other : one));
        return modes.entrySet().stream()
                .map(store -> {
                    StoreQuorum quorum = status.membership().quorum(store.getKey());
                    return new Store(store.getKey(), lower(store.getValue()), quorum.n(), quorum.r(), quorum.w());
                })
                .toList();
    }

    private static String lower(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}

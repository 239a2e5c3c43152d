package io.dynamo.api.admin;

import io.dynamo.api.admin.ClusterAdmin.Member;
import io.dynamo.api.admin.ClusterAdmin.Membership;
import io.dynamo.api.admin.ClusterAdmin.Move;
import io.dynamo.api.admin.ClusterAdmin.Phase;
import io.dynamo.api.admin.ClusterStatus.Finding;
import io.dynamo.api.admin.ClusterStatus.Shortfall;
import io.dynamo.api.admin.NodeStatus.Hints;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;

/** Turns the reports of the members into sentences: what is wrong, and what to do. */
final class Diagnosis {

    /** Hints for a member that is up are delivered within seconds. */
    private static final Duration HINT_OVERDUE = Duration.ofMinutes(1);

    private final ClusterStatus status;
    private final List<String> silent;
    private final List<Finding> problems = new ArrayList<>();
    private final List<Finding> notes = new ArrayList<>();

    Diagnosis(ClusterStatus status) {
        this.status = status;
        this.silent = status.silent();
        status.membership().members().forEach(this::links);
        status.nodes().forEach(this::node);
        status.shortfalls().forEach(this::shortfall);
        hints();
        change();
        versions();
        size();
    }

    List<Finding> problems() {
        return List.copyOf(problems);
    }

    List<Finding> notes() {
        return List.copyOf(notes);
    }

    private void links(Member member) {
        String id = member.id();
        List<String> linked =
                ids(node -> !node.id().equals(id) && !node.unlinked().containsKey(id));
        List<String> unlinked = ids(node -> node.unlinked().containsKey(id));
        String why = status.nodes().stream()
                .filter(node -> node.unlinked().containsKey(id))
                .map(node -> " " + node.id() + " reports: " + node.unlinked().get(id))
                .findFirst()
                .orElse("");
        if (member.address().isEmpty()) {
            problem(id + " has not started yet.", "Start it with cluster.seeds, or end the change: dynamo abort.");
        } else if (silent.contains(id) && linked.isEmpty()) {
            problem(
                    id + " is down, or cut off.",
                    "Start it again, or check its network. If it is gone for good: dynamo remove " + id + "." + why);
        } else if (!unlinked.isEmpty()) {
            problem(
                    id + " is seen by " + (linked.isEmpty() ? "itself" : and(linked)) + ", but not by " + and(unlinked)
                            + ".",
                    "If this lasts, check the network between them, and that " + member.address() + " is its address."
                            + why);
        } else if (silent.contains(id)) {
            problem(
                    id + " does not answer, although its links are up.",
                    "It has just stopped, or is paused or overloaded. If this lasts, read its log.");
        }
    }

    private void node(NodeStatus node) {
        if (!node.storageProblem().isEmpty()) {
            problem(node.id() + " refuses writes: " + node.storageProblem() + ".", "Check its disk, and read its log.");
        } else if (!node.health().live()) {
            problem(node.id() + " has stopped: " + node.health().problem() + ".", "Read its log, and restart it.");
        } else if (!node.health().serving()) {
            problem(node.id() + " reaches too few members for R and W.", "Requests fail until more members are back.");
        }
        if (!node.recovering().isEmpty()) {
            problem(
                    node.id() + " has lost data, and still has to recover "
                            + count(node.recovering().size(), "partition") + ".",
                    "It copies them from all other owners: keep those running.");
        }
        if (node.isCountingHints()) {
            note(node.id() + " is counting the hints on its disk.", "More writes may wait there than are shown.");
        }
    }

    private void shortfall(Shortfall shortfall) {
        int partitions = shortfall.partitions().size();
        problem(
                count(partitions, "partition") + (partitions == 1 ? " has " : " have ") + shortfall.copies() + " of "
                        + shortfall.n() + " copies.",
                shortfall.copies() == 0
                        ? "Reads miss the data until an owner is back."
                        : "Stop no other member until the missing copies are back.");
    }

    private void hints() {
        status.nodes().stream()
                .flatMap(node -> node.hints().stream())
                .map(Hints::target)
                .distinct()
                .sorted()
                .forEach(this::hints);
    }

    private void hints(String target) {
        List<String> holders = new ArrayList<>();
        long keys = 0;
        Duration oldest = Duration.ZERO;
        for (NodeStatus node : status.nodes()) {
            for (Hints hints : node.hints()) {
                if (hints.target().equals(target)) {
                    holders.add(node.id());
                    keys += hints.count() + hints.missedWrites();
                    oldest = hints.oldest().compareTo(oldest) > 0 ? hints.oldest() : oldest;
                }
            }
        }
        String age = oldest.toSeconds() < 120 ? oldest.toSeconds() + " s" : oldest.toMinutes() + " min";
        String what = "Writes of " + count(keys, "key") + " wait for " + target
                + (oldest.isZero() ? "." : ", for up to " + age + ".");
        String where = "They are at " + and(holders);
        // Under load there is nearly always a missed write, so those alone are not worth a note.
        if (silent.contains(target)) {
            problem(what, where + ", and are delivered when it is back.");
        } else if (oldest.compareTo(HINT_OVERDUE) > 0) {
            problem(what, where + ". If their number does not fall, read the log of " + target + ".");
        } else if (!oldest.isZero()) {
            note(what, where + ", and are being delivered.");
        }
    }

    private void change() {
        Membership membership = status.membership();
        if (membership.phase() == Phase.STABLE) {
            return;
        }
        long moving =
                membership.moves().stream().map(Move::partition).distinct().count();
        List<String> gaining = membership.moves().stream()
                .flatMap(move -> move.to().stream().filter(id -> !move.from().contains(id)))
                .distinct()
                .sorted()
                .toList();
        String what =
                "A change is moving " + count(moving, "partition") + (gaining.isEmpty() ? "" : " to " + and(gaining));
        List<String> waitsFor = membership.waitsFor();
        if (waitsFor.stream().anyMatch(silent::contains)) {
            problem(
                    what + ", and is held up by " + and(waitsFor) + ".",
                    "It continues when all members are up, or the missing ones are removed.");
        } else {
            note(
                    what + ".",
                    (waitsFor.isEmpty() ? "" : "It waits for " + and(waitsFor) + ". ")
                            + "Keep all members running until it ends.");
        }
    }

    private void versions() {
        List<String> versions = status.nodes().stream()
                .map(NodeStatus::version)
                .distinct()
                .sorted()
                .map(version -> version + " (" + and(ids(node -> node.version().equals(version))) + ")")
                .toList();
        if (versions.size() > 1) {
            problem(
                    "Members run different versions: " + and(versions) + ".",
                    "Finish the upgrade, one member at a time.");
        }
    }

    private void size() {
        int members = status.membership().members().size();
        int n = status.membership().quorums().stream()
                .mapToInt(StoreQuorum::n)
                .max()
                .orElse(0);
        if (members < n) {
            note(
                    "N is " + n + ", but the cluster has " + count(members, "member") + ".",
                    "Add members to get " + n + " copies of each key.");
        }
    }

    private void problem(String what, String advice) {
        problems.add(new Finding(what, advice));
    }

    private void note(String what, String advice) {
        notes.add(new Finding(what, advice));
    }

    private List<String> ids(Predicate<NodeStatus> which) {
        return status.nodes().stream().filter(which).map(NodeStatus::id).toList();
    }

    private static String count(long number, String noun) {
        return String.format(Locale.ROOT, "%,d %s%s", number, noun, number == 1 ? "" : "s");
    }

    private static String and(List<String> items) {
        int last = items.size() - 1;
        return last == 0 ? items.get(0) : String.join(", ", items.subList(0, last)) + " and " + items.get(last);
    }
}

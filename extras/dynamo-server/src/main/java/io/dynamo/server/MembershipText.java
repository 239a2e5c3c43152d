package io.dynamo.server;

import io.dynamo.api.admin.ClusterAdmin.Member;
import io.dynamo.api.admin.ClusterAdmin.Membership;
import io.dynamo.api.admin.ClusterAdmin.Move;
import io.dynamo.api.admin.ClusterAdmin.Phase;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Prints the members of a cluster, and the data that a membership change moves between them. */
final class MembershipText {

    private static final double MEGABYTE = 1e6;

    private MembershipText() {}

    static void print(Membership membership, PrintWriter out) {
        print(membership, "A change is in progress: " + membership.phase() + waitsForText(membership), out);
    }

    static void printPlan(Membership plan, PrintWriter out) {
        print(plan, byRoute(plan.moves()).isEmpty() ? "No data would be copied." : "The change would copy:", out);
    }

    private static void print(Membership membership, String changeHeading, PrintWriter out) {
        for (Member member : membership.members()) {
            out.println(member.id() + "  " + (member.address().isEmpty() ? "not started yet" : member.address())
                    + (member.zone().isEmpty() ? "" : "  " + member.zone())
                    + (member.isUp() || member.address().isEmpty() ? "" : "  down")
                    + (member.isLeaving() ? "  leaving" : "")
                    + (member.copying() == 0 ? "" : "  has " + member.copying() + " partitions to copy"));
        }
        if (membership.phase() != Phase.STABLE) {
            out.println(changeHeading);
            byRoute(membership.moves()).forEach((route, moves) -> out.println("  " + route + ": " + sizeText(moves)));
        }
        membership.zoneWarnings().forEach(warning -> out.println("Warning: " + warning));
        if (!membership.consequences().isEmpty()) {
            out.println("Needs --force:");
            membership.consequences().forEach(consequence -> out.println("  " + consequence));
        }
    }

    /** Names the members that hold up a change; empty if none does. */
    static String waitsForText(Membership membership) {
        List<String> names = membership.members().stream()
                .filter(member -> membership.waitsFor().contains(member.id()))
                .map(member -> member.id() + (member.isUp() ? "" : " (down)"))
                .toList();
        return names.isEmpty() ? "" : " waits for " + String.join(", ", names);
    }

    /**
     * Groups partition moves by route, such as {@code a -> d}: the node that loses a copy and the one that gains it.
     */
    private static Map<String, List<Move>> byRoute(List<Move> moves) {
        Map<String, List<Move>> routes = new TreeMap<>();
        for (Move move : moves) {
            List<String> lost = new ArrayList<>(move.from());
            lost.removeAll(move.to());
            List<String> gained = new ArrayList<>(move.to());
            gained.removeAll(move.from());
            for (int i = 0; i < gained.size(); i++) {
                String route = (i < lost.size() ? lost.get(i) + " -> " : "one more copy on ") + gained.get(i);
                routes.computeIfAbsent(route, ignored -> new ArrayList<>()).add(move);
            }
        }
        return routes;
    }

    private static String sizeText(List<Move> moves) {
        String partitions = moves.stream().map(Move::partition).distinct().count() + " partitions";
        long keys = moves.stream().mapToLong(Move::keys).sum();
        double megabytes = moves.stream().mapToLong(Move::bytes).sum() / MEGABYTE;
        return keys == 0
                ? partitions
                : String.format(Locale.ROOT, "%s, about %d keys and %.1f MB", partitions, keys, megabytes);
    }
}

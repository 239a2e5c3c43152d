package io.dynamo.core.admin;

import io.dynamo.api.admin.ClusterAdmin.Member;
import io.dynamo.api.admin.ClusterAdmin.Membership;
import io.dynamo.proto.NodeStatus;
import java.util.List;

/**
 * Spells out the settings and commands in the advice of a {@link Diagnosis}, in backticks and ready to paste. A setting
 * is valid both in a configuration file and after {@code -D}.
 *
 * <p>Advice to start a node on an empty data directory must come from here, because it must name seeds. Without them,
 * the node would bootstrap a second cluster.
 */
final class Remedies {

    private static final int SEEDS_MAX = 3;

    private final List<Member> responding;

    Remedies(Membership membership, List<NodeStatus> nodes) {
        this.responding = nodes.stream()
                .filter(NodeStatus::getLive)
                .flatMap(node -> membership.members().stream()
                        .filter(member -> member.id().equals(node.getId())))
                .filter(member -> !member.isLeaving())
                .filter(member -> !member.address().endsWith(":0")) // an in-process node has no port
                .toList();
    }

    /** Returns how to start the replacement of a member, as the end of a sentence that begins with "start it". */
    String asReplacement(String id) {
        return "with its other settings unchanged, an empty data directory, " + setting("node.id", id) + " and "
                + seedsWithout(id);
    }

    /** Returns how to start a member that was added, but has never run. */
    String asExpected(Member member) {
        return "with the settings of the other members, its own address, an empty data directory, "
                + setting("node.id", member.id())
                + (member.zone().isEmpty() ? "" : ", " + setting("node.zone", member.zone())) + " and " + seeds();
    }

    /** Returns how to start a further member. */
    String asNewMember() {
        return "with the settings of the other members, its own node.id and address, an empty data directory and "
                + seeds();
    }

    /** Returns the setting that makes a node join this cluster. */
    String seeds() {
        return seedsWithout("");
    }

    private String seedsWithout(String id) {
        List<String> addresses = responding.stream()
                .filter(member -> !member.id().equals(id))
                .map(Member::address)
                .limit(SEEDS_MAX)
                .toList();
        return addresses.isEmpty()
                ? "the addresses of the other members in cluster.seeds"
                : setting("cluster.seeds", String.join(",", addresses));
    }

    /** Returns a command line that reaches this cluster. */
    String command(String arguments) {
        String address = responding.isEmpty() ? "HOST:PORT" : responding.get(0).address();
        return "`dynamo --connect " + address + " " + arguments + "`";
    }

    private static String setting(String name, String value) {
        return "`dynamo." + name + "=\"" + value + "\"`";
    }
}

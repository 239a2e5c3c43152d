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

    /** Whether the members share this process. Their addresses then mean nothing outside it. */
    private final boolean isInProcess;

    Remedies(Membership membership, List<NodeStatus> nodes, boolean isInProcess) {
        this.isInProcess = isInProcess;
        this.responding = nodes.stream()
                .filter(NodeStatus::getLive)
                .flatMap(node -> membership.members().stream()
                        .filter(member -> member.id().equals(node.getId())))
                .filter(member -> !member.isLeaving())
                .filter(_ -> !isInProcess)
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

    /** Returns the end of a sentence that begins with "check the network". */
    String andAddressOf(Member member) {
        return isInProcess ? "" : ", and that " + member.address() + " is its address";
    }

    /** Returns a command line that reaches this cluster, if one can. */
    String command(String arguments) {
        if (isInProcess) {
            return "the equivalent of `dynamo " + arguments + "` on `admin()`";
        }
        String address = responding.isEmpty() ? "HOST:PORT" : responding.get(0).address();
        return "`dynamo --connect " + address + " " + arguments + "`";
    }

    private static String setting(String name, String value) {
        return "`dynamo." + name + "=\"" + value + "\"`";
    }
}

package io.dynamo.client;

import io.dynamo.client.proto.Member;
import io.dynamo.client.proto.RingResponse;
import io.dynamo.spi.Address;
import io.dynamo.spi.internal.KeyHasher;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A client's copy of the ring: the members, and which of them store each partition (Dynamo §6.4). Immutable.
 *
 * @param digest a hash of the ring, by which the client detects that its copy is outdated
 * @param ids the node ids, in the same order as {@code members}
 * @param local the members in the client's zone
 * @param partitions the preference list of each partition; equal lists are the same object
 */
record ClientRing(
        long digest, List<String> ids, List<Address> members, Set<Address> local, List<List<Address>> partitions) {

    static ClientRing of(RingResponse response, String zone) {
        List<Address> members =
                response.getMembersList().stream().map(ClientRing::address).toList();
        Map<List<Integer>, List<Address>> distinct = new HashMap<>();
        List<List<Address>> partitions = response.getPartitionsList().stream()
                .map(list -> distinct.computeIfAbsent(
                        list.getMemberList(),
                        indexes -> indexes.stream().map(members::get).toList()))
                .toList();
        if (members.isEmpty() || partitions.isEmpty()) {
            throw new IllegalArgumentException("a ring without members or partitions");
        }
        return new ClientRing(
                response.getDigest(),
                response.getMembersList().stream().map(Member::getId).toList(),
                members,
                response.getMembersList().stream()
                        .filter(member -> !zone.isEmpty() && member.getZone().equals(zone))
                        .map(ClientRing::address)
                        .collect(Collectors.toUnmodifiableSet()),
                partitions);
    }

    private static Address address(Member member) {
        return new Address(member.getHost(), member.getPort());
    }

    /** Returns the preference list of a key (Dynamo §4.3). */
    List<Address> preferenceList(String key) {
        return preferenceList(key, new KeyHasher());
    }

    List<Address> preferenceList(String key, KeyHasher hasher) {
        long position = hasher.hash(key.getBytes(StandardCharsets.UTF_8)).position();
        return partitions.get(KeyHasher.partition(position, partitions.size()));
    }

    /** Moves the nodes of the client's zone to the front, in their order, and returns how many there are. */
    int moveLocalFirst(List<Address> nodes) {
        int moved = 0;
        for (int i = 0; i < nodes.size(); i++) {
            if (local.contains(nodes.get(i))) {
                nodes.add(moved++, nodes.remove(i));
            }
        }
        return moved;
    }
}

package io.dynamo.client;

import io.dynamo.client.proto.Member;
import io.dynamo.client.proto.RingResponse;
import io.dynamo.spi.Address;
import io.dynamo.spi.internal.Hashes;
import io.dynamo.spi.internal.KeyGroups;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
        return preferenceList(key, Hashes.md5());
    }

    List<Address> preferenceList(String key, MessageDigest md5) {
        return partitions.get(partition(key, md5));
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

    private int partition(String key, MessageDigest md5) {
        byte[] bytes = key.getBytes(StandardCharsets.UTF_8);
        // A key with a group is placed by its group, so that these keys share a partition.
        long position = ByteBuffer.wrap(md5.digest(Objects.requireNonNullElse(KeyGroups.of(bytes), bytes)))
                .getLong();
        return (int) Math.unsignedMultiplyHigh(position, partitions.size());
    }
}

package io.dynamo.client;

import io.dynamo.client.proto.Member;
import io.dynamo.client.proto.RingResponse;
import io.dynamo.spi.Address;
import io.dynamo.spi.KeyGroups;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.Objects;

/**
 * The placement of a cluster as a client knows it (Dynamo §6.4). Immutable.
 *
 * @param digest identifies the placement
 */
record ClientRing(long digest, List<String> ids, List<Address> members, List<List<Address>> partitions) {

    static ClientRing of(RingResponse response) {
        List<Address> members =
                response.getMembersList().stream().map(ClientRing::address).toList();
        List<List<Address>> partitions = response.getPartitionsList().stream()
                .map(list -> list.getMemberList().stream().map(members::get).toList())
                .toList();
        if (members.isEmpty() || partitions.isEmpty()) {
            throw new IllegalArgumentException("a ring without members or partitions");
        }
        return new ClientRing(
                response.getDigest(),
                response.getMembersList().stream().map(Member::getId).toList(),
                members,
                partitions);
    }

    private static Address address(Member member) {
        return new Address(member.getHost(), member.getPort());
    }

    /** Returns the preference list of a key (Dynamo §4.3). */
    List<Address> preferenceList(String key) {
        return partitions.get(partition(key));
    }

    private int partition(String key) {
        byte[] bytes = key.getBytes(StandardCharsets.UTF_8);
        byte[] hash = md5().digest(Objects.requireNonNullElse(KeyGroups.of(bytes), bytes));
        long position = 0;
        for (int i = 0; i < Long.BYTES; i++) {
            position = (position << Byte.SIZE) | (hash[i] & 0xff);
        }
        // The upper half of the unsigned product position * Q.
        long high = Math.multiplyHigh(position, partitions.size());
        return (int) (position < 0 ? high + partitions.size() : high);
    }

    private static MessageDigest md5() {
        try {
            return MessageDigest.getInstance("MD5");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has MD5", e);
        }
    }
}

package io.dynamo.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.client.proto.Member;
import io.dynamo.client.proto.PreferenceList;
import io.dynamo.client.proto.RingResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class ClientRingTest {

    /** A ring whose partition p belongs to the member on port p. */
    private static ClientRing ring(int partitions) {
        RingResponse.Builder response = RingResponse.newBuilder();
        for (int i = 0; i < partitions; i++) {
            response.addMembers(Member.newBuilder().setHost("h").setPort(i));
            response.addPartitions(PreferenceList.newBuilder().addMember(i));
        }
        return ClientRing.of(response.build(), "");
    }

    @Test
    void clientAndNode_placeEveryKeyAlike() {
        Random random = new Random(1);
        for (int partitions : new int[] {1, 3, 8, 100, 256, 1000}) {
            ClientRing ring = ring(partitions);
            for (int i = 0; i < 2_000; i++) {
                // Groups, and braces that make none.
                String key = random.ints(6, 0, 5)
                        .mapToObj(List.of("{", "}", "ü", "b", "k" + i)::get)
                        .collect(Collectors.joining());
                int expected = io.dynamo.core.ring.Ring.partition(
                        io.dynamo.core.ring.Ring.position(key.getBytes(StandardCharsets.UTF_8)), partitions);
                assertThat(ring.preferenceList(key).get(0).port()).isEqualTo(expected);
            }
        }
    }
}

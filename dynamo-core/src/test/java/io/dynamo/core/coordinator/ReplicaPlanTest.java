package io.dynamo.core.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.core.peer.Peer;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class ReplicaPlanTest {
    private final SplittableRandom random = new SplittableRandom(1);

    @Test
    void linksThatChangeDuringPlanning_leaveEachNodeInThePlanOnce() {
        Peer[] peers = {flapping("a"), flapping("b"), flapping("c"), flapping("d")};

        for (int i = 0; i < 100; i++) {
            ReplicaPlan plan = ReplicaPlan.of(new PreferenceList(peers, 3));

            assertThat(Arrays.stream(plan.peers()).map(Peer::id)).containsExactlyInAnyOrder("a", "b", "c", "d");
        }
    }

    /** Returns a peer whose state may change between any two calls, as it does when another thread links it. */
    private Peer flapping(String id) {
        return (Peer) Proxy.newProxyInstance(
                Peer.class.getClassLoader(),
                new Class<?>[] {Peer.class},
                (peer, method, arguments) -> method.getReturnType() == String.class ? id : random.nextBoolean());
    }
}

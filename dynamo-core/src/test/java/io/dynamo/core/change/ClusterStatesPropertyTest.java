package io.dynamo.core.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.core.Cases;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.core.ring.ClusterState.Member;
import io.dynamo.core.ring.ClusterState.Standing;
import io.dynamo.core.ring.ClusterStateCodec;
import io.dynamo.spi.Address;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/** States are a join-semilattice: it does not matter in which order, or how often, a node hears of them. */
class ClusterStatesPropertyTest {

    @Test
    void merge_isCommutative_associative_andIdempotent() {
        Cases.check(300, random -> {
            ClusterState a = any(random);
            ClusterState b = any(random);
            ClusterState c = any(random);
            assertEqual(merge(a, b), merge(b, a));
            assertEqual(merge(merge(a, b), c), merge(a, merge(b, c)));
            assertEqual(merge(merge(a, b), b), merge(a, b));
            assertThat(merge(a, b).number()).isEqualTo(Math.max(a.number(), b.number()));
        });
    }

    private static ClusterState merge(ClusterState known, ClusterState heard) {
        return ClusterStateService.isAfter(heard, known) ? heard : known;
    }

    private static void assertEqual(ClusterState one, ClusterState other) {
        assertThat(ClusterStateCodec.encode(one)).isEqualTo(ClusterStateCodec.encode(other));
    }

    /** Different histories often have the same length. */
    private static ClusterState any(RandomGenerator random) {
        ClusterState state = ClusterState.first(List.of(member("a"), member("b"), member("c")), 16, 3);
        for (int steps = random.nextInt(5); steps > 0; steps--) {
            if (state.next() != null) {
                state = state.advance();
            } else if (random.nextBoolean()) {
                state = state.join(member("new-" + steps));
            } else {
                state = state.remove(state.currentIds().get(random.nextInt(2)));
            }
        }
        return state;
    }

    private static Member member(String id) {
        return new Member(id, new Address(id, 1), 1, "", Standing.JOINED);
    }
}

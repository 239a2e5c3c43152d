package io.dynamo.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.spi.Address;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SlowNodesTest {

    private static final long MS = 1_000_000;
    private static final Address A = new Address("a", 1);
    private static final Address B = new Address("b", 1);
    private static final Address C = new Address("c", 1);

    private final SlowNodes slow = new SlowNodes();

    private List<Address> order(long nowNanos, Address... primaries) {
        List<Address> order = new ArrayList<>(List.of(primaries));
        slow.demoteFirstIfSlow(order, nowNanos);
        return order;
    }

    @Test
    void slowNode_isAvoidedForTwoSeconds() {
        slow.markSlow(A, 0);

        assertThat(order(1_999 * MS, A, B, C)).containsExactly(B, C, A);
        assertThat(order(2_000 * MS, A, B, C)).containsExactly(A, B, C);
    }

    @Test
    void severalSlowPrimaries_onlyTheLatestIsAvoided() {
        slow.markSlow(A, 0);
        slow.markSlow(B, 1);

        assertThat(order(2, A, B, C)).startsWith(A);
        assertThat(order(2, B, C, A)).startsWith(C);
        assertThat(order(2, A, C)).startsWith(C);
    }

    private void longPause(Address node, long millis) {
        slow.markSlow(node, millis * MS);
        slow.recordLongPause(node, millis * MS, true);
    }

    private List<Address> orderOfAllCalls(long millis, Address... down) {
        List<Address> order = new ArrayList<>(List.of(A, B, C));
        slow.demoteThoseThatKeepPausing(order, List.of(down)::contains, millis * MS);
        return order;
    }

    @Test
    void secondLongPause_movesAllCalls_whichReturnBeforeTheNodeIsForgotten() {
        longPause(A, 0);
        longPause(A, 19_000);

        assertThat(orderOfAllCalls(35_999)).containsExactly(B, C, A);
        assertThat(orderOfAllCalls(36_000)).containsExactly(A, B, C);
        assertThat(slow.forgetIfRecovered(A, 38_999 * MS)).isFalse();
        assertThat(slow.forgetIfRecovered(A, 39_000 * MS)).isTrue();
    }

    @Test
    void singlePause_howeverLong_andPausesFarApart_doNotMoveAllCalls() {
        longPause(A, 0);
        slow.recordLongPause(A, 9_000 * MS, false);
        assertThat(orderOfAllCalls(9_000)).startsWith(A);

        longPause(A, 29_000);
        assertThat(orderOfAllCalls(29_000)).startsWith(A);
    }

    @Test
    void nodeThatKeepsPausing_isNotAvoided_ifOnlyOneWouldBeLeft() {
        longPause(A, 0);
        longPause(A, 1);
        assertThat(orderOfAllCalls(1, A)).startsWith(B);
        assertThat(orderOfAllCalls(1, B)).startsWith(A);

        longPause(B, 0);
        longPause(B, 1);
        assertThat(orderOfAllCalls(1)).containsExactly(A, B, C);
    }

    @Test
    void overdue_followsReadsAndWritesSeparately_fromTenMilliseconds() {
        slow.addLatency(false, MS);
        assertThat(slow.overdueNanos(true)).isEqualTo(Long.MAX_VALUE);
        slow.addLatency(true, 80 * MS);

        assertThat(slow.overdueNanos(false)).isEqualTo(10 * MS);
        assertThat(slow.overdueNanos(true)).isBetween(80 * MS, 250 * MS);
    }

    @Test
    void busyNode_orPausedClient_isNoPauseOfTheNode() {
        assertThat(SlowNodes.isPause(10 * MS, 11 * MS, MS)).isTrue();
        assertThat(SlowNodes.isPause(10 * MS, 3 * MS, MS)).isFalse();
        assertThat(SlowNodes.isPause(10 * MS, 100 * MS, 90 * MS)).isFalse();
    }
}

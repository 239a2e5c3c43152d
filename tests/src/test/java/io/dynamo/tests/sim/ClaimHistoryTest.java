package io.dynamo.tests.sim;

import static io.dynamo.tests.sim.ClaimHistory.Method.CLAIM;
import static io.dynamo.tests.sim.ClaimHistory.Method.OWNER;
import static io.dynamo.tests.sim.ClaimHistory.Method.RELEASE;
import static io.dynamo.tests.sim.ClaimHistory.Result.DONE;
import static io.dynamo.tests.sim.ClaimHistory.Result.NOT_APPLIED;
import static io.dynamo.tests.sim.ClaimHistory.Result.TAKEN;
import static io.dynamo.tests.sim.ClaimHistory.Result.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.tests.sim.ClaimHistory.Call;
import io.dynamo.tests.sim.ClaimHistory.Method;
import io.dynamo.tests.sim.ClaimHistory.Result;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClaimHistoryTest {
    private static final Call WON = call(CLAIM, "one", 0, DONE);
    private static final Call WON_FOR_50 = new Call(CLAIM, "one", 50, 0, 5, DONE);

    private static Call call(Method method, String owner, long start, Result result) {
        return new Call(method, owner, ClaimHistory.NEVER, start, start + 5, result);
    }

    private static List<String> broken(Call... calls) {
        ClaimHistory history = new ClaimHistory(20);
        List.of(calls).forEach(call -> history.add("key", call));
        return history.violations().stream()
                .map(violation -> violation.split(" ", -1)[0])
                .distinct()
                .toList();
    }

    @Test
    void secondOwner_isAViolation_untilTheFirstMayBeGone() {
        assertThat(broken(WON, call(CLAIM, "two", 2, DONE))).containsExactly("OWNERS");
        assertThat(broken(WON, call(OWNER, "", 10, DONE))).containsExactly("OWNERS");
        assertThat(broken(WON_FOR_50, call(CLAIM, "two", 40, DONE))).containsExactly("OWNERS");
        assertThat(broken(WON, call(RELEASE, "two", 10, DONE), call(OWNER, "", 20, DONE)))
                .containsExactly("OWNERS");

        assertThat(broken(WON, call(OWNER, "", 2, DONE))).isEmpty();
        assertThat(broken(WON_FOR_50, call(CLAIM, "two", 50, DONE))).isEmpty();
        assertThat(broken(WON, call(RELEASE, "one", 10, UNKNOWN), call(CLAIM, "two", 20, DONE)))
                .isEmpty();
    }

    @Test
    void failedClaim_thatAReadHasShown_mustStay() {
        assertThat(broken(call(CLAIM, "one", 0, UNKNOWN), call(OWNER, "one", 10, DONE), call(CLAIM, "two", 20, DONE)))
                .containsExactly("OWNERS");
    }

    @Test
    void claimThatACallHasFoundExpired_mustNotComeBack() {
        assertThat(broken(WON_FOR_50, call(OWNER, "", 52, DONE), call(OWNER, "one", 60, DONE)))
                .containsExactly("PHANTOM");
        assertThat(broken(WON_FOR_50, call(OWNER, "", 52, DONE), call(CLAIM, "two", 60, TAKEN)))
                .containsExactly("PHANTOM");

        assertThat(broken(WON_FOR_50, call(OWNER, "", 52, DONE), call(OWNER, "one", 54, DONE)))
                .isEmpty();
    }

    @Test
    void ownerThatCannotHoldTheKey_isAPhantom() {
        assertThat(broken(call(CLAIM, "one", 0, TAKEN))).containsExactly("PHANTOM");
        assertThat(broken(call(CLAIM, "one", 0, NOT_APPLIED), call(OWNER, "one", 10, DONE)))
                .containsExactly("PHANTOM");
        assertThat(broken(WON_FOR_50, call(CLAIM, "two", 80, TAKEN))).containsExactly("PHANTOM");
        assertThat(broken(call(CLAIM, "one", 0, UNKNOWN), call(RELEASE, "one", 10, DONE), call(OWNER, "one", 20, DONE)))
                .containsExactly("PHANTOM");

        assertThat(broken(WON_FOR_50, call(CLAIM, "two", 70, TAKEN))).isEmpty();
    }
}

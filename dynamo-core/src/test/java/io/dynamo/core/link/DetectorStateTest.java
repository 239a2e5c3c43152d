package io.dynamo.core.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.core.link.DetectorState.DetectorLimits;
import io.dynamo.core.link.DetectorState.Observations;
import io.dynamo.proto.MemberStatus.State;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * The failure detector's state machine, with rounds of 200 ms, suspicion after 800 ms, and backoffs of 1 s to 30 s.
 */
class DetectorStateTest {

    private static final long MILLI = 1_000_000;
    private static final DetectorLimits LIMITS = new DetectorLimits(800 * MILLI, 30_000 * MILLI);

    private final ResponseTracker responses = new ResponseTracker();
    private final List<String> told = new ArrayList<>();
    private long millis = 10_000;
    private boolean isLinked = true;
    private boolean answersProbes;
    private int probes;
    private DetectorState state = DetectorState.unknown(0).next(observations(), LIMITS);

    @Test
    void linkedMember_thatWasNeverAsked_isUp() {
        rounds(50);
        assertThat(state.state()).isEqualTo(State.UP);
        assertThat(probes).isZero();
    }

    @Test
    void silence_endsInSuspicion_afterProbes_withinASecond() {
        ask();
        rounds(4);
        assertThat(told).containsExactly("SUSPECTED at 800");
        assertThat(state.reason()).isEqualTo("no answer for 800 ms, 2 probes included");
    }

    @Test
    void oneLostFrame_isProbed_andForgiven() {
        answersProbes = true;
        ask();
        rounds(50);
        assertThat(told).isEmpty();
        assertThat(probes).as("the first is answered").isEqualTo(1);
    }

    @Test
    void oldRequest_causesNoSuspicion() {
        ask();
        millis += 600_000;
        rounds(1);
        assertThat(state.state()).isEqualTo(State.UP);
        assertThat(probes).isEqualTo(1);
    }

    @Test
    void slowMember_thatAnswers_isUp() {
        for (int i = 0; i < 20; i++) {
            ask();
            rounds(3);
            responses.recordAnswer();
        }
        assertThat(told).isEmpty();
    }

    @Test
    void doubtedMember_withoutRequests_isProbed_andSuspectedIfItIsUnresponsive() {
        responses.requestProbe();
        rounds(6);
        assertThat(probes).isEqualTo(4);
        assertThat(told).containsExactly("SUSPECTED at 1000");
    }

    @Test
    void doubtedMember_thatAnswersTheProbe_isUp() {
        answersProbes = true;
        responses.requestProbe();
        rounds(6);
        assertThat(probes).isEqualTo(1);
        assertThat(told).isEmpty();
    }

    @Test
    void suspected_isProbedAfterASecond_andUpWhenItAnswers() {
        ask();
        rounds(8);
        answersProbes = true;
        rounds(10);
        assertThat(told).containsExactly("SUSPECTED at 800", "PROBING at 1800", "UP at 2000");
    }

    @Test
    void suspected_isUpAtOnce_whenItAnswersAnything() {
        ask();
        rounds(5);
        responses.recordAnswer();
        rounds(1);
        assertThat(told).containsExactly("SUSPECTED at 800", "UP at 1200");
    }

    @Test
    void answerFromBeforeTheSuspicion_isIgnored() {
        responses.recordAnswer();
        ask();
        rounds(5);
        assertThat(state.state()).isEqualTo(State.SUSPECTED);
    }

    @Test
    void backoff_growsToItsMaximum() {
        ask();
        rounds(700);
        assertThat(told.subList(0, 7))
                .containsExactly(
                        "SUSPECTED at 800",
                        "PROBING at 1800",
                        "SUSPECTED at 2600",
                        "PROBING at 4600",
                        "SUSPECTED at 5400",
                        "PROBING at 9400",
                        "SUSPECTED at 10200");
        assertThat(state.backoffNanos()).isEqualTo(LIMITS.backoffMaxNanos());
    }

    @Test
    void backoff_growsWithRepeatedSuspicion_andResetsAfterCalm() {
        ask();
        rounds(5);
        responses.recordAnswer();
        rounds(5);
        ask();
        rounds(5);
        assertThat(state.backoffNanos()).isEqualTo(2_000 * MILLI);
        responses.recordAnswer();
        rounds(60);
        ask();
        rounds(5);
        assertThat(state.backoffNanos()).isEqualTo(1_000 * MILLI);
    }

    @Test
    void pauseOfThisNode_isForgiven() {
        ask();
        millis += 5_000;
        responses.restartTimeout(nanos());
        rounds(3);
        assertThat(state.state()).isEqualTo(State.UP);
        rounds(1);
        assertThat(state.state()).as("it goes on being unresponsive").isEqualTo(State.SUSPECTED);
    }

    @Test
    void lostLink_overridesSuspicion_andANewLinkResetsTheBackoff() {
        ask();
        rounds(5);
        isLinked = false;
        rounds(1);
        assertThat(state.reason()).isEqualTo("no answer to heartbeats");
        isLinked = true;
        responses.recordAnswer();
        rounds(1);
        assertThat(told).containsExactly("SUSPECTED at 800", "UNREACHABLE at 1200", "UP at 1400");
        assertThat(state.backoffNanos()).isZero();
    }

    private void ask() {
        responses.recordRequest(nanos());
    }

    private void rounds(int count) {
        for (int i = 0; i < count; i++) {
            millis += 200;
            DetectorState next = state.next(observations(), LIMITS);
            if (next.state() != state.state()) {
                told.add(next.state() + " at " + (millis - 10_000));
            }
            if (next.state() == State.SUSPECTED && state.state() == State.UP) {
                responses.forgetAnswers();
            }
            if (next.probes() > state.probes()) {
                probes++;
                responses.recordRequest(nanos());
                if (answersProbes) {
                    responses.recordAnswer();
                }
            }
            state = next;
        }
    }

    private Observations observations() {
        return new Observations(
                nanos(),
                isLinked,
                isLinked ? "" : "no answer to heartbeats",
                responses.unresponsiveNanos(nanos()),
                responses.needsProbe(),
                responses.hasAnswered());
    }

    private long nanos() {
        return millis * MILLI;
    }
}

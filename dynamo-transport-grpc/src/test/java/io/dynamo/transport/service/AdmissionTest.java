package io.dynamo.transport.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.client.proto.GetRequest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The admission of clients' calls, under a virtual clock that counts milliseconds. */
class AdmissionTest {

    private static final long BYTES_MAX = 100_000;
    private static final long MILLI = 1_000_000;

    private final List<Runnable> timers = new ArrayList<>();
    private final Deque<Call> running = new ArrayDeque<>();
    private final List<Call> refused = new ArrayList<>();
    private final Set<Object> paused = new HashSet<>();
    private long now;
    private boolean hasAwaitedPrimary;
    private final Admission admission = new Admission(
            () -> now * MILLI, timers::add, BYTES_MAX, new FloodControl(this::setPaused), nanos -> hasAwaitedPrimary);

    @Test
    void offer_noTimeLeft_isRefusedThoughThereIsRoom() {
        Call late = offer("a", 0, 1);

        assertThat(refused).containsExactly(late);
        assertThat(running).isEmpty();
    }

    @Test
    void waitingCall_getsNoTurn_isRefusedWhenItsTimeIsOverAndNeverBegun() {
        fill();
        Call call = offer("a", 100, 1);
        now = 99;
        runTimers();
        assertThat(refused).isEmpty();

        now = 100;
        endRead();
        runTimers();

        assertThat(running).isEmpty();
        assertThat(refused).containsExactly(call);
        assertThat(timers).isEmpty();
    }

    @Test
    void turns_goRoundTheConnections_toTheCallWithTheMostTimeLeft() {
        fill();
        Call oldest = offer("flood", 100, 1);
        Call single = offer("polite", 100, 1);
        now++;
        Call middle = offer("flood", 100, 1);
        now++;
        Call newest = offer("flood", 100, 1);

        for (int i = 0; i < 4; i++) {
            endRead();
        }

        assertThat(running).containsExactly(newest, single, middle, oldest);
    }

    @Test
    void offer_tooManyCallsOfAConnection_refusesItsOldest() {
        fill();
        offer("polite", 100, 1);
        Call oldest = offer("flood", 100, 1);

        for (int i = 0; i < Admission.WAITING_PER_QUEUE_MAX; i++) {
            offer("flood", 100, 1);
        }

        assertThat(refused).containsExactly(oldest);
    }

    @Test
    void offer_tooManyBytes_refusesTheOldestCalls() {
        fill();
        Call first = offer("a", 100, BYTES_MAX / 2);
        Call second = offer("b", 100, BYTES_MAX / 2);
        assertThat(refused).isEmpty();

        offer("c", 100, BYTES_MAX);

        assertThat(refused).containsExactly(first, second);
    }

    /** The node serves its calls in order, at a fixed rate. Callers wait for 2 s, and 250 ms are slow. */
    @ParameterizedTest
    @ValueSource(ints = {20, 200, 2_000})
    void tenTimesThePeak_allWorkIsUseful_andCallsSucceedAgainAfterwards(int peak) {
        serve(peak, 10 * peak, 5);
        assertThat(serve(peak, 10 * peak, 10)).isEqualTo(10 * peak);

        serve(peak, peak / 2, 5);
        refused.clear();

        assertThat(serve(peak, peak / 2, 10)).isEqualTo(5 * peak);
        assertThat(refused).isEmpty();
    }

    @Test
    void tenTimesThePeak_mostConnectionsArePaused_untilTheFloodEnds() {
        serve(2_000, 20_000, 5);
        refused.clear();

        assertThat(serve(2_000, 20_000, 10)).isEqualTo(20_000);
        // Without pauses it would be nine for each call that is served.
        assertThat(refused).hasSizeLessThan(30_000);

        serve(2_000, 1_000, 5);
        assertThat(paused).isEmpty();
    }

    @Test
    void pausedConnection_nodeStaysBusy_resumesAtItsTurn() {
        fill();
        offer("patient", 2 * FloodControl.BUSY_RESUME_NANOS / MILLI, 1);
        for (int i = 0; i < FloodControl.LOSSES_MAX; i++) {
            offer("flood", 1, 1);
        }
        now = 1;
        runTimers();
        now = FloodControl.BUSY_RESUME_NANOS / MILLI;
        runTimers();
        assertThat(paused).containsExactly("flood");

        now++;
        runTimers();

        assertThat(paused).isEmpty();
    }

    @Test
    void connections_thatLoseFewerCallsThanTheyGetServed_areNeverPaused() {
        for (int second = 0; second < 20; second++) {
            serve(2_000, 3_000, 1);
            assertThat(paused).isEmpty();
        }
        assertThat(refused).hasSizeGreaterThan(24 * FloodControl.LOSSES_MAX);
    }

    @Test
    void calls_answeredWhileTheEventLoopKeepsReading_keepTheirPlacesUntilItIsFree() {
        Deque<Runnable> loop = new ArrayDeque<>();
        AtomicInteger begun = new AtomicInteger();
        for (int i = 0; i < 100; i++) {
            admission.offer(new AdmittedCall(admission, loop::add, GetRequest.getDefaultInstance(), 0, null) {
                @Override
                CompletionStage<?> serve() {
                    return CompletableFuture.completedFuture(begun.incrementAndGet());
                }

                @Override
                public void refuse() {}
            });
        }
        assertThat(begun).hasValue(Admission.RUNNING_INITIAL);

        while (!loop.isEmpty()) {
            loop.remove().run();
        }

        assertThat(begun).hasValue(100);
    }

    @Test
    void limit_fastCallsWhileOthersWait_growsToItsMaximum() {
        for (int i = 0; i < 10 * Admission.RUNNING_MAX; i++) {
            offer("a", 100, 1);
            offer("a", 100, 1);
            running.remove();
            endRead();
        }

        assertThat(running).hasSize(Admission.RUNNING_MAX);
    }

    @ParameterizedTest
    @CsvSource({"750, false, false", "751, false, true", "1750, true, false", "1751, true, true"})
    void call_isSlowAfterAQuarterOfItsTime_plusTheWaitForAPrimary(long took, boolean hasWaited, boolean isSlow) {
        hasAwaitedPrimary = hasWaited;

        assertThat(admission.isSlow(took * MILLI, 3_000 * MILLI)).isEqualTo(isSlow);
    }

    /** One connection makes 500 writes and 50 gets per second. The writes fail after 3 s, and a get takes 20 ms. */
    @Test
    void writesThatLackAQuorum_neitherDelayGets_norPauseTheirConnection() {
        for (; now < 20_000; now += 2) {
            admission.offer(new Call("a", 2_000, 1, true));
            if (now % 20 == 0) {
                Call get = offer("a", 2_000, 1);
                assertThat(running).contains(get);
            }
            for (Call call : List.copyOf(running)) {
                if (now - call.begun >= (call.isWrite ? 3_000 : 20)) {
                    running.remove(call);
                    admission.onCallEnded(call, call.isWrite);
                }
            }
            runTimers();
            assertThat(paused).isEmpty();
        }
        assertThat(refused).hasSizeGreaterThan(5_000).allMatch(Call::isWrite);
    }

    /** The disk completes 200 writes per second, and gets take no time. Callers offer 2,000 of each. */
    @Test
    void floodOfWrites_besideFastGets_isStillLimitedAndPaused() {
        int inTime = 0;
        boolean wasPaused = false;
        for (; now < 20_000; now++) {
            for (int i = 0; i < 2; i++) {
                admission.offer(new Call("a", 2_000, 1, true));
                Call get = offer("a", 2_000, 1);
                running.remove(get);
                admission.onCallEnded(get, false);
            }
            if (now % 5 == 0) {
                Call write = running.remove();
                inTime += now - write.begun < 1_000 ? 1 : 0;
                admission.onCallEnded(write, now - write.begun > 750);
            }
            runTimers();
            wasPaused |= !paused.isEmpty();
        }
        assertThat(inTime).isEqualTo(20 * 200);
        assertThat(wasPaused).isTrue();
    }

    /** Returns how many calls ended before their deadline. */
    private int serve(int peak, int offered, int seconds) {
        int useful = 0;
        for (long end = now + 1_000L * seconds; now < end; now++) {
            for (long call = now * offered / 1_000; call < (now + 1) * offered / 1_000; call++) {
                if (!paused.contains("c" + call % 24)) {
                    offer("c" + call % 24, 1_500, 1);
                }
            }
            for (long i = now * peak / 1_000; i < (now + 1) * peak / 1_000 && !running.isEmpty(); i++) {
                Call done = running.remove();
                useful += now - done.arrived < 2_000 ? 1 : 0;
                admission.onCallEnded(done, now - done.begun > 250);
            }
            runTimers();
        }
        return useful;
    }

    private void setPaused(Object connection, boolean isPaused) {
        assertThat(isPaused ? paused.add(connection) : paused.remove(connection))
                .isTrue();
    }

    private void endRead() {
        admission.onCallEnded(new Call("earlier", 0, 0, false), false);
    }

    private void fill() {
        for (int i = 0; i < Admission.RUNNING_INITIAL; i++) {
            offer("earlier", 100, 1);
        }
        running.clear();
    }

    private void runTimers() {
        List<Runnable> due = List.copyOf(timers);
        timers.clear();
        due.forEach(Runnable::run);
    }

    private Call offer(String connection, long maxWait, long bytes) {
        Call call = new Call(connection, maxWait, bytes, false);
        admission.offer(call);
        return call;
    }

    private final class Call implements Admission.Call {
        private final String connection;
        private final long maxWait;
        private final long bytes;
        private final boolean isWrite;
        private final long arrived = now;
        private long begun;

        Call(String connection, long maxWait, long bytes, boolean isWrite) {
            this.isWrite = isWrite;
            this.connection = connection;
            this.maxWait = maxWait;
            this.bytes = bytes;
        }

        @Override
        public Object connection() {
            return connection;
        }

        @Override
        public boolean isWrite() {
            return isWrite;
        }

        @Override
        public long bytes() {
            return bytes;
        }

        @Override
        public long maxWaitNanos() {
            return maxWait * MILLI;
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public void begin() {
            begun = now;
            running.add(this);
        }

        @Override
        public void refuse() {
            refused.add(this);
        }
    }
}

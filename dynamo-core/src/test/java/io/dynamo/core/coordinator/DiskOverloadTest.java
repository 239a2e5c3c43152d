package io.dynamo.core.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.core.runtime.DiskBacklog;
import io.dynamo.core.runtime.ReadLatency;
import org.junit.jupiter.api.Test;

/** A coordinator whose requests queue for the disk does not add to the reads. */
class DiskOverloadTest extends CoordinatorFixture {
    private static final long MS = 1_000_000;

    private final DiskBacklog backlog = home.services.node().backlog();

    private void queueBehindSlowReads(int millis) {
        ReadLatency latency = home.services.node().readLatency();
        for (int i = 0; i < millis; i++) {
            long startNanos = latency.start();
            runtime.advance(MS);
            latency.end(startNanos);
        }
        backlog.admit(millis * MS, SECOND, false);
    }

    @Test
    void longWait_refusesOnlyReads_andOnlyWhileTheDiskIsSlow() {
        assertThat(backlog.admit(900 * MS, SECOND, false)).isTrue();
        assertThat(backlog.waitNanos()).isZero();

        queueBehindSlowReads(150);
        queueBehindSlowReads(150);

        assertThat(backlog.admit(100 * MS, SECOND, false)).isTrue();
        assertThat(backlog.admit(101 * MS, SECOND, false)).isFalse();
        assertThat(backlog.admit(900 * MS, SECOND, true)).isTrue();
        runtime.advance(SECOND);
        assertThat(backlog.waitNanos()).isZero();
    }

    @Test
    void backlog_postponesHedgeAndResend_forAtMostHalfTheTimeout() {
        queueBehindSlowReads(400);
        var result = get(READ);

        runtime.advance(490 * MS);
        assertThat(b.received).hasSize(1);
        assertThat(c.received).isEmpty();

        runtime.advance(20 * MS);
        answer(c, set());
        assertThat(result).isCompleted();
    }

    @Test
    void backlog_asksThePrimaryAfterThisNode_unlessItIsSuspected() {
        routing = list(1, b, self, c);
        queueBehindSlowReads(100);

        assertThat(get(READ)).isNotDone();
        assertThat(b.received).isEmpty();

        c.isSuspected = true;
        assertThat(get(READ)).isNotDone();
        assertThat(b.received).hasSize(1);
        assertThat(c.received).hasSize(1);
    }
}

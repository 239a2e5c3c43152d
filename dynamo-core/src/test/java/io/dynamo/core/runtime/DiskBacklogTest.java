package io.dynamo.core.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class DiskBacklogTest {
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(150);

    private final FakeRuntime runtime = new FakeRuntime();
    private final ReadLatency latency = new ReadLatency(runtime);
    private final DiskBacklog backlog = new DiskBacklog(runtime, latency);

    @Test
    void singlePauses_refuseNoRead() {
        for (int pause = 0; pause < 3; pause++) {
            readSlowly();

            assertThat(admitsARead()).isTrue();
            assertThat(admitsARead()).isTrue();
            runtime.advance(2 * TIMEOUT_NANOS);
        }
    }

    @Test
    void lastingBacklog_refusesReadsThatHaveWaitedLong() {
        readSlowly();
        var unused = admitsARead();
        readSlowly();

        assertThat(admitsARead()).isFalse();
        assertThat(backlog.admit(WAIT_NANOS / 2, TIMEOUT_NANOS, /* isWrite= */ false))
                .isTrue();
    }

    private void readSlowly() {
        long startNanos = latency.start();
        runtime.advance(WAIT_NANOS);
        latency.end(startNanos);
    }

    private boolean admitsARead() {
        return backlog.admit(WAIT_NANOS, TIMEOUT_NANOS, /* isWrite= */ false);
    }
}

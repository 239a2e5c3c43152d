package io.dynamo.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class WriteWindowTest {

    private static final long MILLI = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long TIMEOUT = 1_000 * MILLI;

    private final Deque<CompletableFuture<String>> sent = new ArrayDeque<>();
    private long now = 1_000 * MILLI;
    private long leftNanos;
    private final WriteWindow writes = new WriteWindow(() -> now, Runnable::run);

    private CompletableFuture<String> write() {
        return writes.send(
                TIMEOUT,
                left -> {
                    leftNanos = left;
                    sent.add(new CompletableFuture<>());
                    return sent.getLast();
                },
                () -> new IllegalStateException("refused"));
    }

    private int admitted(int tries) {
        int admitted = 0;
        for (int i = 0; i < tries; i++) {
            admitted += write().isCompletedExceptionally() ? 0 : 1;
        }
        return admitted;
    }

    private void complete(int count) {
        for (int i = 0; i < count; i++) {
            sent.remove().complete("done");
        }
    }

    @Test
    void writeLoop_onAStalledNode_isRefusedBeyondTheMinimum() {
        assertThat(admitted(50_000)).isEqualTo(WriteWindow.WRITES_MIN);
        now += 100 * MILLI;
        assertThat(admitted(50_000)).isZero();
    }

    @Test
    void updates_beyondTheWindow_areRefusedBeforeReading() {
        assertThat(Stream.generate(writes::enterUpdate).limit(50_000).filter(isAdmitted -> isAdmitted))
                .hasSize(WriteWindow.WRITES_MIN);
        assertThat(admitted(WriteWindow.WRITES_MIN)).isEqualTo(WriteWindow.WRITES_MIN);

        writes.leaveUpdate();
        assertThat(writes.enterUpdate()).isTrue();
    }

    @Test
    void fastNode_admitsAFifthOfASecondOfWrites() {
        write();
        now += 50 * MILLI;
        for (int i = 0; i < 1_000; i++) {
            write();
            complete(1);
        }
        now += 50 * MILLI;

        assertThat(admitted(50_000)).isEqualTo(2_000 - 1);
    }

    @Test
    void newProcess_sendsFewWritesAtOnce_andQueuesTheRest() {
        List<CompletableFuture<String>> all = new ArrayList<>();
        for (int i = 0; i < WriteWindow.WRITES_MIN; i++) {
            all.add(write());
        }
        assertThat(sent).hasSize(WriteWindow.SENT_FIRST);

        now += 50 * MILLI;
        complete(8);
        assertThat(sent).hasSize(WriteWindow.SENT_FIRST + 1);
        assertThat(leftNanos).isEqualTo(TIMEOUT - 50 * MILLI);

        complete(WriteWindow.WRITES_MIN - 8);
        assertThat(all).allMatch(CompletableFuture::isDone).noneMatch(CompletableFuture::isCompletedExceptionally);
    }

    @Test
    void write_queuedForHalfItsTimeout_isRefusedUnsent() {
        for (int i = 0; i < WriteWindow.SENT_FIRST; i++) {
            write();
        }
        CompletableFuture<String> late = write();
        now += TIMEOUT / 2 + 1;
        complete(1);

        assertThat(late).isCompletedExceptionally();
        assertThat(sent).hasSize(WriteWindow.SENT_FIRST - 1);
        write();
        assertThat(sent).hasSize(WriteWindow.SENT_FIRST);
    }
}

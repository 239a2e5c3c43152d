package io.dynamo.core.events;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.dynamo.api.inspect.NodeEvent;
import io.dynamo.api.inspect.NodeEvent.EventsLost;
import io.dynamo.api.inspect.NodeEvent.RecoveryChanged;
import io.dynamo.api.inspect.NodeEvent.RequestDone;
import io.dynamo.internal.runtime.SystemRuntime;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests the event queue with a slow listener and with none. */
class EventQueueTest {

    private static final int MORE = 100;

    @Test
    void slowListener_getsACountOfDroppedEvents_andNeverBlocksTheNode() throws InterruptedException {
        try (SystemRuntime runtime = new SystemRuntime("a")) {
            EventSink sink = new EventSink("a", runtime);
            List<NodeEvent> told = new CopyOnWriteArrayList<>();
            CountDownLatch begun = new CountDownLatch(1);
            CountDownLatch resume = new CountDownLatch(1);
            CountDownLatch last = new CountDownLatch(1);
            sink.listen(event -> {
                told.add(event);
                begun.countDown();
                await(resume);
                if (event instanceof RecoveryChanged changed && changed.partitionsLeft() == -1) {
                    last.countDown();
                }
            });
            emit(sink, 0);
            await(begun);

            for (int i = 1; i <= EventQueue.WAITING_MAX + MORE; i++) {
                emit(sink, i);
            }
            assertThat(told).as("the listener still has its first event").hasSize(1);
            resume.countDown();
            // Emit until an event is accepted: the listener's thread decides when there is room again.
            while (!last.await(1, TimeUnit.MILLISECONDS)) {
                emit(sink, -1);
            }

            long lost = told.stream()
                    .filter(EventsLost.class::isInstance)
                    .mapToLong(event -> ((EventsLost) event).count())
                    .sum();
            assertThat(lost).isGreaterThanOrEqualTo(MORE);
            assertThat(told.get(EventQueue.WAITING_MAX)).isInstanceOf(RecoveryChanged.class);
            assertThat(told.get(EventQueue.WAITING_MAX + 1)).isInstanceOf(EventsLost.class);
        }
    }

    private static void emit(EventSink sink, int number) {
        sink.emit(RecoveryChanged.class, (node, at) -> new RecoveryChanged(node, at, number));
    }

    private static void await(CountDownLatch latch) {
        try {
            assertThat(latch.await(10, TimeUnit.SECONDS)).isTrue();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void noListeners_checkAllocatesNothing() {
        try (SystemRuntime runtime = new SystemRuntime("a")) {
            EventSink sink = new EventSink("a", runtime);
            sink.subscribe(RecoveryChanged.class, event -> {});
            ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
            long heard = ask(sink);
            long before = threads.getCurrentThreadAllocatedBytes();
            heard += ask(sink);
            long allocated = threads.getCurrentThreadAllocatedBytes() - before;

            assertThat(heard).isZero();
            assertThat(allocated).as("bytes for 100,000 questions").isLessThan(10_000);
        }
    }

    private static long ask(EventSink sink) {
        long heard = 0;
        for (int i = 0; i < 100_000; i++) {
            heard += sink.hasSubscriber(RequestDone.class) || sink.isWatching() ? 1 : 0;
        }
        return heard;
    }
}

package io.dynamo.dashboard;

import io.dynamo.dashboard.model.Journal;
import io.javalin.http.sse.SseClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Sends the journal to the open pages as server-sent events. Each page has its own queue and thread, so that a slow
 * page delays neither other pages nor the cluster. A page whose queue is full is disconnected, and reconnects.
 *
 * <p>A browser opens six connections to a server, for all its tabs together. So only the first few pages keep theirs;
 * each further page gets the events that it has missed, and then polls.
 */
final class EventStreams implements AutoCloseable {

    private static final int STREAMS_MAX = 3;
    private static final int QUEUE_MAX = 20_000;
    private static final int BATCH_MAX = 500;
    private static final long BEAT_SECONDS = 2;
    private static final long END_MILLIS_MAX = 2_000;

    private final Journal journal;
    private final Set<Stream> streams = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    EventStreams(Journal journal) {
        this.journal = journal;
    }

    /** Serves one page. */
    void accept(SseClient client) {
        Stream stream = new Stream(client);
        if (admit(stream)) {
            client.keepAlive();
            client.onClose(stream::end);
            stream.thread.start();
        } else {
            stream.catchUp();
        }
    }

    private synchronized boolean admit(Stream stream) {
        return !closed && streams.size() < STREAMS_MAX && streams.add(stream);
    }

    /** Waits for the threads: a thread that outlived the server would keep trying to end its request. */
    @Override
    public void close() {
        closed = true;
        List<Stream> open = List.copyOf(streams);
        open.forEach(Stream::end);
        open.forEach(Stream::await);
    }

    private final class Stream implements Runnable, Consumer<Journal.Entry> {

        private final SseClient client;
        private final BlockingQueue<Journal.Entry> queue = new LinkedBlockingQueue<>(QUEUE_MAX);
        private final Thread thread = new Thread(this, "dashboard-stream");
        private volatile boolean ended;

        Stream(SseClient client) {
            this.client = client;
            thread.setDaemon(true);
        }

        @Override
        public void accept(Journal.Entry entry) {
            if (!queue.offer(entry)) {
                end();
            }
        }

        void end() {
            ended = true;
            thread.interrupt();
        }

        void await() {
            try {
                thread.join(END_MILLIS_MAX);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        @Override
        public void run() {
            try {
                begin();
                while (!ended && !client.terminated()) {
                    send(queue.poll(BEAT_SECONDS, TimeUnit.SECONDS));
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } finally {
                journal.forget(this);
                client.close();
                streams.remove(this);
            }
        }

        /** Sends the events so far, and disconnects. */
        void catchUp() {
            begin();
            journal.forget(this);
            while (!queue.isEmpty()) {
                send(queue.poll());
            }
            client.sendEvent("later", "[]");
            client.close();
        }

        /** A page that has missed more events than the journal keeps must reload its state. */
        private void begin() {
            String header = client.ctx().header("Last-Event-ID");
            String asked = header == null ? client.ctx().queryParam("after") : header;
            long after = asked != null && asked.matches("\\d{1,18}") ? Long.parseLong(asked) : journal.last();
            if (!journal.listen(after, this)) {
                client.sendEvent("reload", "[]");
            }
        }

        private void send(Journal.@Nullable Entry first) {
            if (first == null) {
                client.sendEvent("beat", "[]");
                return;
            }
            List<Journal.Entry> batch = new ArrayList<>(List.of(first));
            queue.drainTo(batch, BATCH_MAX);
            String json = batch.stream().map(Journal.Entry::json).collect(Collectors.joining(",", "[", "]"));
            client.sendEvent(
                    "events", json, Long.toString(batch.get(batch.size() - 1).number()));
        }
    }
}

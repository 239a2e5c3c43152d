package io.dynamo.dashboard.page;

import io.dynamo.dashboard.http.HttpCall;
import io.dynamo.dashboard.model.Journal;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;

/**
 * Sends the {@link Journal} (the numbered recent events) to the open browser pages as server-sent events. Each page
 * reads the journal on the thread of its request, so a slow page delays nothing else. A page that has missed more than
 * the journal keeps must reload.
 *
 * <p>A browser opens at most six connections to a server, for all its tabs together. So only the first three pages keep
 * their connection open. Any further page receives the events that it has missed, and then polls.
 */
final class EventStreams {

    private static final int STREAMS_MAX = 3;
    private static final long HEARTBEAT_MILLIS = 2_000;

    private final Journal journal;
    private final Semaphore streamPermits = new Semaphore(STREAMS_MAX);

    EventStreams(Journal journal) {
        this.journal = journal;
    }

    /** {@code GET /api/stream}. Returns when the page or the server has closed. */
    void serve(HttpCall call) {
        String header = call.header("Last-Event-ID");
        String asked = header == null ? call.queryParam("after") : header;
        long after = asked != null && asked.matches("\\d{1,18}") ? Long.parseLong(asked) : journal.last();
        boolean staysOpen = streamPermits.tryAcquire();
        try (Writer out = call.stream("text/event-stream; charset=utf-8")) {
            out.flush();
            send(out, "event: " + sendEvents(out, after, staysOpen) + "\ndata: []");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            streamPermits.release(staysOpen ? 1 : 0);
        }
    }

    /** Sends the events after a number, and returns the final instruction to the page: reload, or poll later. */
    private String sendEvents(Writer out, long lastReceived, boolean staysOpen)
            throws IOException, InterruptedException {
        long after = lastReceived;
        do {
            List<Journal.Entry> next = journal.awaitEventsAfter(after, staysOpen ? HEARTBEAT_MILLIS : 0)
                    .orElse(null);
            if (next == null) {
                return "reload";
            }
            after += next.size();
            String json = next.stream().map(Journal.Entry::json).collect(Collectors.joining(",", "[", "]"));
            send(out, (next.isEmpty() ? "event: beat" : "id: " + after + "\nevent: events") + "\ndata: " + json);
        } while (staysOpen);
        return "later";
    }

    private static void send(Writer out, String message) throws IOException {
        out.append(message).append("\n\n").flush();
    }
}

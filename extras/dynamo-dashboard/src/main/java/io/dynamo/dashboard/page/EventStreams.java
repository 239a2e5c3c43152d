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
 * Sends the journal to the open pages as server-sent events. Each page reads the journal on the thread of its request, so a slow
 * page delays nothing else and has no queue. A page that has missed more than the journal keeps must reload its state.
 *
 * <p>A browser opens six connections to a server, for all its tabs together. So only the first few pages keep theirs;
 * each further page gets the events that it has missed, and then polls.
 */
final class EventStreams {

    private static final int STREAMS_MAX = 3;
    private static final long BEAT_MILLIS = 2_000;

    private final Journal journal;
    private final Semaphore streams = new Semaphore(STREAMS_MAX);

    EventStreams(Journal journal) {
        this.journal = journal;
    }

    /** {@code GET /api/stream}. Returns when the page or the server has closed. */
    void serve(HttpCall call) {
        String header = call.header("Last-Event-ID");
        String asked = header == null ? call.queryParam("after") : header;
        long after = asked != null && asked.matches("\\d{1,18}") ? Long.parseLong(asked) : journal.last();
        boolean isKept = streams.tryAcquire();
        try (Writer out = call.stream("text/event-stream; charset=utf-8")) {
            out.flush();
            send(out, "event: " + follow(out, after, isKept) + "\ndata: []");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            streams.release(isKept ? 1 : 0);
        }
    }

    /** Sends events, and returns what the page is to do next. */
    private String follow(Writer out, long first, boolean isKept) throws IOException, InterruptedException {
        long after = first;
        do {
            List<Journal.Entry> next =
                    journal.after(after, isKept ? BEAT_MILLIS : 0).orElse(null);
            if (next == null) {
                return "reload";
            }
            after += next.size();
            String json = next.stream().map(Journal.Entry::json).collect(Collectors.joining(",", "[", "]"));
            send(out, (next.isEmpty() ? "event: beat" : "id: " + after + "\nevent: events") + "\ndata: " + json);
        } while (isKept);
        return "later";
    }

    private static void send(Writer out, String message) throws IOException {
        out.append(message).append("\n\n").flush();
    }
}

package io.dynamo.dashboard.model;

import io.dynamo.dashboard.http.Json;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * Numbers the events that are sent to the open browser pages, and keeps the latest ones, so that a page can resume
 * after losing its connection. Thread-safe.
 */
public final class Journal {

    private static final int KEPT_MAX = 10_000;
    private static final long CHARS_MAX = 1_000_000;

    /** One event as the pages receive it. {@code json} includes its number and type. */
    public record Entry(long number, String json) {}

    private record Numbered(long number, String type, Object data) {}

    private final Deque<Entry> kept = new ArrayDeque<>();
    private long last;
    private long chars;

    /**
     * Creates an empty journal.
     *
     * @param last the number before the first event. It must exceed all numbers of an earlier run of the server. A page
     *     that is still open from that run then finds that it has missed events, and reloads
     */
    public Journal(long last) {
        this.last = last;
    }

    /** Appends an event, and wakes the threads that are waiting in {@link #awaitEventsAfter}. */
    public synchronized void append(String type, Object data) {
        last++;
        Entry entry = new Entry(last, Json.write(new Numbered(last, type, data)));
        kept.addLast(entry);
        chars += entry.json().length();
        while (kept.size() > KEPT_MAX || (chars > CHARS_MAX && kept.size() > 1)) {
            chars -= kept.removeFirst().json().length();
        }
        notifyAll();
    }

    /** Returns the number of the newest event. */
    public synchronized long last() {
        return last;
    }

    /**
     * Returns the events after a number. Waits for one if there is none yet.
     *
     * @return an empty list if none has arrived in time; no list if some are no longer kept, or the number is unknown
     */
    @SuppressWarnings("WaitNotInLoop") // a spurious wakeup only returns an empty list
    public synchronized Optional<List<Entry>> awaitEventsAfter(long number, long waitMillis)
            throws InterruptedException {
        if (number == last && waitMillis > 0) {
            wait(waitMillis);
        }
        long count = last - number;
        return count < 0 || count > kept.size()
                ? Optional.empty()
                : Optional.of(kept.stream().skip(kept.size() - count).toList());
    }
}

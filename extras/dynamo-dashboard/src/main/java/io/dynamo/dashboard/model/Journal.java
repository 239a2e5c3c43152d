package io.dynamo.dashboard.model;

import io.dynamo.dashboard.http.Json;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * Numbers the events for the pages and keeps the last ones, so that a page can resume after losing its connection.
 *
 * <p>Thread-safe.
 */
public final class Journal {

    private static final int KEPT_MAX = 10_000;
    private static final long CHARS_MAX = 1_000_000;

    /**
     * One event as the pages receive it.
     *
     * @param json the event, including its number and type
     */
    public record Entry(long number, String json) {}

    private record Numbered(long number, String type, Object data) {}

    private final Deque<Entry> kept = new ArrayDeque<>();
    private long last;
    private long chars;

    /**
     * Creates an empty journal.
     *
     * @param last the number before the first event; higher than the numbers of an earlier server, so that its pages
     *     reload
     */
    public Journal(long last) {
        this.last = last;
    }

    /** Appends an event and wakes those that wait for it. */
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
     * @return empty if some of them are no longer kept
     */
    @SuppressWarnings("WaitNotInLoop") // an early return is an empty list
    public synchronized Optional<List<Entry>> after(long number, long waitMillis) throws InterruptedException {
        if (number == last && waitMillis > 0) {
            wait(waitMillis);
        }
        long count = last - number;
        return count < 0 || count > kept.size()
                ? Optional.empty()
                : Optional.of(kept.stream().skip(kept.size() - count).toList());
    }
}

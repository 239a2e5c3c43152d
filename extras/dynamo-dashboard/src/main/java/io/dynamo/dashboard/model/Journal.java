package io.dynamo.dashboard.model;

import io.dynamo.dashboard.http.Json;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * Numbers the events for the pages and keeps the last ones, so that a page can resume after losing its connection.
 *
 * <p>Thread: any.
 */
public final class Journal {

    private static final int KEPT_MAX = 10_000;
    private static final long CHARS_MAX = 10_000_000;

    /**
     * One event as the pages receive it.
     *
     * @param json the event, including its number and type
     */
    public record Entry(long number, String json) {}

    private record Numbered(long number, String type, Object data) {}

    private final Deque<Entry> kept = new ArrayDeque<>();
    private final List<Consumer<Entry>> listeners = new CopyOnWriteArrayList<>();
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

    /** Appends an event and passes it to the listeners. */
    public synchronized void append(String type, Object data) {
        last++;
        Entry entry = new Entry(last, Json.write(new Numbered(last, type, data)));
        kept.addLast(entry);
        chars += entry.json().length();
        while (kept.size() > KEPT_MAX || chars > CHARS_MAX && kept.size() > 1) {
            chars -= kept.removeFirst().json().length();
        }
        listeners.forEach(listener -> listener.accept(entry));
    }

    /** Returns the number of the newest event. */
    public synchronized long last() {
        return last;
    }

    /**
     * Adds a listener for all events after the given number: first the kept ones, then the new ones.
     *
     * @param listener must not block
     * @return false if some of these events are no longer kept; the listener then gets only new events
     */
    public synchronized boolean listen(long after, Consumer<Entry> listener) {
        List<Entry> missed = new ArrayList<>();
        kept.stream().filter(entry -> entry.number() > after).forEach(missed::add);
        boolean isWhole = after <= last && missed.size() == last - after;
        if (isWhole) {
            missed.forEach(listener);
        }
        listeners.add(listener);
        return isWhole;
    }

    public void forget(Consumer<Entry> listener) {
        listeners.remove(listener);
    }
}

package io.dynamo.dashboard.model;

import io.dynamo.dashboard.http.Json;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * Numbers the events of the cluster and keeps the last ones, so that a page that lost its connection can go on where it was.
 *
 * <p>Thread: any.
 */
public final class Journal {

    private static final int KEPT_MAX = 10_000;
    private static final long CHARS_MAX = 10_000_000;

    /**
     * One event as pages get it.
     *
     * @param number grows by one with each event
     * @param json the event with its number and type
     */
    public record Entry(long number, String json) {}

    private record Numbered(long number, String type, Object data) {}

    private final Deque<Entry> kept = new ArrayDeque<>();
    private final List<Consumer<Entry>> listeners = new CopyOnWriteArrayList<>();
    private long last;
    private long chars;

    /**
     * Makes an empty journal.
     *
     * @param last the number before that of the first event; higher than those of an earlier server, whose pages then load anew
     */
    public Journal(long last) {
        this.last = last;
    }

    /**
     * Appends an event and passes it on.
     *
     * @param type what the page tells events apart by
     * @param data a record with a JSON form
     */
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
     * Adds a listener, which gets every event after the given number: those that are kept at once, the others as they come.
     *
     * @param listener must not block
     * @return false if events after that number are kept no more; the listener then gets the new ones alone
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

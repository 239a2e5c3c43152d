package io.dynamo.dashboard.model;

import java.time.Clock;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Keeps the last lines of the page's log. */
public final class EventLog {

    private static final int KEPT_MAX = 10_000;
    private static final int CHARS_MAX = 500_000;

    /** The kinds of lines, for the page's filter. */
    public enum Kind {
        /** Reads and writes of applications. */
        REQUEST,
        /** Nodes that fail or return, links that are cut or work again, settings. */
        NODE,
        /** Hints, read repair and anti-entropy. */
        REPAIR,
        /** Membership. */
        GOSSIP
    }

    /**
     * One line.
     *
     * @param id grows by one with each line
     * @param at milliseconds since 1970
     * @param nodes the nodes that the line is about
     * @param traceId the trace of the request that the line is about; null for other lines
     */
    public record Line(
            long id,
            long at,
            Kind kind,
            String text,
            List<String> nodes,
            @Nullable Long traceId) {}

    private final Journal journal;
    private final Clock clock = Clock.systemUTC();
    private final Deque<Line> kept = new ArrayDeque<>();
    private long lastId;
    private long chars;

    public EventLog(Journal journal) {
        this.journal = journal;
    }

    public void add(Kind kind, String text, List<String> nodes) {
        add(kind, text, nodes, /* traceId= */ null);
    }

    void add(RequestTrace trace) {
        add(Kind.REQUEST, Sentences.request(trace), List.of(trace.entry()), trace.id());
    }

    private synchronized void add(Kind kind, String text, List<String> nodes, @Nullable Long traceId) {
        Line line = new Line(++lastId, clock.millis(), kind, text, List.copyOf(nodes), traceId);
        kept.addFirst(line);
        chars += text.length();
        while (kept.size() > KEPT_MAX || chars > CHARS_MAX) {
            chars -= kept.removeLast().text().length();
        }
        journal.append("log", line);
    }

    /** Returns up to {@code max} lines whose id is greater than {@code after}, newest first. */
    public synchronized List<Line> lines(long after, int max) {
        Stream<Line> newer = kept.stream().takeWhile(line -> line.id() > after);
        return newer.limit(max).toList();
    }
}

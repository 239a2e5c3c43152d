package io.dynamo.tests.check;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** A put or delete as its client saw it, with all its attempts. */
public final class WriteEvent {

    /** The client's knowledge about a write. */
    public enum Outcome {
        /** Not answered yet. */
        OPEN,
        /** Acknowledged. */
        OK,
        /** Refused: its value must never be read. */
        NOT_APPLIED,
        /** Its value may be read now, later or never. */
        UNKNOWN
    }

    final int number;
    final String key;
    final boolean isDelete;
    final String client;
    final long beganNanos;
    /** The writes that the client's causal context covers. */
    final TreeSet<Integer> seen;

    final List<String> tries = new ArrayList<>(1);
    /** Whether the client has passed a context, even an empty one. */
    boolean hasContext;

    private Outcome outcome = Outcome.OPEN;
    private long okNanos = Long.MAX_VALUE;
    private List<String> acknowledgers = List.of();
    private int replicas;

    WriteEvent(int number, String key, boolean isDelete, String client, long beganNanos, SortedSet<Integer> seen) {
        this.number = number;
        this.key = key;
        this.isDelete = isDelete;
        this.client = client;
        this.beganNanos = beganNanos;
        this.seen = new TreeSet<>(seen);
    }

    /**
     * Adds the outcome of one attempt. Once the outcome is unknown, only a success settles it.
     *
     * @param story the node and the reason, for the timeline
     */
    public void answered(Outcome answer, long nowNanos, String story) {
        tries.add("at " + nowNanos / 1_000_000 + " ms " + story);
        if (outcome != Outcome.UNKNOWN || answer == Outcome.OK) {
            outcome = answer;
        }
        if (answer == Outcome.OK) {
            okNanos = Math.min(okNanos, nowNanos);
        }
    }

    /**
     * Sets the replicas that were reported to the client.
     *
     * @param nodes the replicas that acknowledged the write as primaries, not as fallbacks
     * @param n the number of primaries at that time. If it changes, the next primaries get the write before they are read
     */
    public void acknowledgedBy(List<String> nodes, int n) {
        acknowledgers = List.copyOf(nodes);
        replicas = n;
    }

    /** Records that the client passes a context. */
    public void passesContext() {
        hasContext = true;
    }

    int replicas() {
        return replicas;
    }

    List<String> acknowledgers() {
        return acknowledgers;
    }

    /** Returns the combined outcome of all attempts so far. */
    public Outcome outcome() {
        return outcome;
    }

    /**
     * Returns the time of the first acknowledgement.
     *
     * @return nanoseconds; {@link Long#MAX_VALUE} if there is none
     */
    public long okNanos() {
        return okNanos;
    }

    /** Returns the number of the write in the history, which its value contains. */
    public int number() {
        return number;
    }

    /** Returns the time of the first attempt. */
    public long beganNanos() {
        return beganNanos;
    }

    /** Returns the key that was written. */
    public String key() {
        return key;
    }

    /** Returns whether the write is a delete. */
    public boolean isDelete() {
        return isDelete;
    }
}

package io.dynamo.tests.check;

import io.dynamo.tests.check.WriteEvent.Outcome;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Checks a history of client operations against the invariants of docs/internals/simulation.md:
 *
 * <ul>
 * <li>I1: no acknowledged write is lost.
 * <li>I2: no value appears that was never written.
 * <li>I3: no sibling is obsolete or duplicated, and so (I5) no deleted value comes back.
 * <li>I6: a read sees the writes that were acknowledged before it.
 * <li>I7: a session never reads older data than it has seen.
 * <li>I8: a refused write is never seen.
 * <li>I12: in a last-write-wins store, one value wins.
 * </ul>
 *
 * <p>Each departure from them needs an {@link Exemption}.
 */
public final class HistoryChecker {

    private final History history;
    private final List<String> violations = new ArrayList<>();
    // The causal past of each write, including the write itself. Cached, because it is needed often.
    private final TreeMap<Integer, Set<Integer>> pasts = new TreeMap<>();

    private HistoryChecker(History history) {
        this.history = history;
    }

    /**
     * Checks a complete history.
     *
     * @return the violations, each beginning with the invariant and the key
     */
    public static List<String> check(History history) {
        HistoryChecker checker = new HistoryChecker(history);
        history.reads.forEach(checker::checkRead);
        history.finals.values().forEach(checker::checkFinal);
        return checker.violations;
    }

    private void checkRead(ReadEvent read) {
        String where = "read by " + read.client() + " at " + read.beganMillis() + " ms";
        checkValues(read, where);
        if (history.rules(read.key()).lastWriteOnly()) {
            checkOnlyOne(read, where);
            checkFreshWinner(read);
            checkSession(read, past(read.session()));
            return;
        }
        checkSession(read, past(read.allRoots()));
        for (int value : read.values()) {
            checkDominated(read.key(), value, read.roots(), ableToReplace(value, read.roots()), where);
        }
        checkFresh(read);
    }

    /**
     * Returns the writes that replace a value at once, on any replica. A write that has seen only the first of two attempts
     * replaces the retry later, on a replica that knows both (ADR 0003).
     */
    private Collection<Integer> ableToReplace(int value, Collection<Integer> writes) {
        Set<Integer> coveringRetry = history.executedTwice.get(value);
        return coveringRetry == null
                ? writes
                : writes.stream()
                        .filter(write -> !Collections.disjoint(past(List.of(write)), coveringRetry))
                        .toList();
    }

    private void checkFinal(ReadEvent end) {
        checkValues(end, "in the end");
        if (history.rules(end.key()).lastWriteOnly()) {
            checkOnlyOne(end, "in the end");
            checkWinner(end);
            checkSomethingIsLeft(end);
            checkLastPutIsLeft(end);
            return;
        }
        Set<Integer> known = past(end.allRoots());
        for (WriteEvent write : history.writes) {
            if (write.key.equals(end.key())
                    && write.outcome() == Outcome.OK
                    && !known.contains(write.number)
                    && mustSurvive(write)) {
                add("I1", end.key(), "write #" + write.number + " was acknowledged and is lost");
            }
        }
        for (int value : end.values()) {

            Collection<Integer> replacing =
                    history.hasLostWriteId(value) ? ableToReplace(value, end.roots()) : end.roots();
            checkDominated(end.key(), value, end.roots(), replacing, "in the end");
        }
    }

    private boolean mustSurvive(WriteEvent write) {
        return !history.exemptions.applies(Exemption.ALL_COPIES_DESTROYED, !history.mustSurvive(write));
    }

    private boolean isRestored(int value) {
        return history.exemptions.applies(Exemption.ACCEPTED_SNAPSHOT, history.restoredAfterPurge.contains(value));
    }

    /** I6: the read returns each write that was acknowledged before, or a successor of it. */
    private void checkFresh(ReadEvent read) {
        Set<Integer> known = past(read.allRoots());
        for (WriteEvent write : acknowledgedBefore(read)) {
            if (!known.contains(write.number) && mustSee(read, write)) {
                add("I6", read.key(), missed(read, write) + " and did not see it");
            }
        }
    }

    /**
     * I6 in a last-write-wins store: the read finds a value, and none that an earlier acknowledged write has
     * overwritten.
     */
    private void checkFreshWinner(ReadEvent read) {
        for (WriteEvent write : acknowledgedBefore(read)) {
            if (read.allRoots().isEmpty() && mustSee(read, write)) {
                add("I6", read.key(), missed(read, write) + " and saw nothing");
            }
            for (int value : read.values()) {
                if (value != write.number
                        && past(List.of(write.number)).contains(value)
                        && mustSee(read, write)
                        && !isRestored(value)) {
                    add("I6", read.key(), missed(read, write) + " and saw #" + value + ", which it has overwritten");
                }
            }
        }
    }

    /** I7: the read returns nothing older than what the client had seen. */
    private void checkSession(ReadEvent read, Set<Integer> known) {
        boolean isOneWinner = history.rules(read.key()).lastWriteOnly();
        for (int seen : read.session()) {
            if (!isOneWinner && !known.contains(seen)) {
                add(
                        "I7",
                        read.key(),
                        read.client() + " had seen #" + seen + ", and read older data at " + read.beganMillis()
                                + " ms");
            }
        }
        for (int value : read.values()) {
            if (isOneWinner && known.contains(value) && !read.session().contains(value)) {
                add(
                        "I7",
                        read.key(),
                        read.client() + " had seen a successor of #" + value + ", and read #" + value + " at "
                                + read.beganMillis() + " ms");
            }
        }
    }

    private List<WriteEvent> acknowledgedBefore(ReadEvent read) {
        return history.writes.stream()
                .filter(write -> write.key.equals(read.key()) && write.okNanos() < read.beganNanos())
                .toList();
    }

    /**
     * Returns whether the read could ask the nodes that hold the write, or at least one primary has acknowledged the
     * write, has kept it, and has answered the read.
     */
    private boolean mustSee(ReadEvent read, WriteEvent write) {
        History.Rules rules = history.rules(read.key());
        if (rules.r() + rules.w() > rules.n()
                && history.reachingAllNodes.contains(read)
                && read.beganNanos() - write.okNanos() > History.REPORT_NANOS) {
            return true;
        }
        int overlap = primaries(rules, read.answered()) + history.primaryCopies(write) - write.replicas();
        return !history.exemptions.applies(Exemption.QUORUMS_DO_NOT_OVERLAP, overlap <= 0)
                && !history.exemptions.applies(
                        Exemption.READ_AFTER_DATA_LOSS,
                        history.primariesDestroyed(read.key(), write.beganNanos, read.endedNanos()) >= overlap
                                || history.mostAbsentAtOnce(write, read.endedNanos()) >= history.primaryCopies(write));
    }

    /** Counts the primaries among the nodes. */
    private static int primaries(History.Rules rules, List<String> nodes) {
        int count = 0;
        for (String primary : rules.primaries()) {
            count += nodes.contains(primary) ? 1 : 0;
        }
        return count;
    }

    private static String missed(ReadEvent read, WriteEvent write) {
        return "write #" + write.number + " was acknowledged before " + read.client() + " read at " + read.beganMillis()
                + " ms";
    }

    /** I2, I8 and half of I3: each value was written to this key, was not refused, and appears once. */
    private void checkValues(ReadEvent found, String where) {
        TreeSet<Integer> distinct = new TreeSet<>();
        for (int value : found.values()) {
            if (value < 0 || value >= history.writes.size()) {
                add("I2", found.key(), "a value that was never written or is corrupt, " + where);
                continue;
            }
            WriteEvent write = history.writes.get(value);
            if (!write.key.equals(found.key()) || write.isDelete) {
                add("I2", found.key(), "value #" + value + " belongs to " + write.key + ", " + where);
            } else if (write.outcome() == Outcome.NOT_APPLIED) {
                add("I8", found.key(), "value #" + value + " was NOT_APPLIED and is present, " + where);
            }
            if (!distinct.add(value)) {
                add("I3", found.key(), "value #" + value + " is present twice, " + where);
            }
        }
    }

    /** The other half of I3: an overwritten value does not appear beside its successor. */
    private void checkDominated(
            String key, int value, Collection<Integer> beside, Collection<Integer> ableToReplace, String where) {
        for (int other : beside) {
            if (other != value
                    && past(List.of(other)).contains(value)
                    && !history.exemptions.applies(Exemption.EXECUTED_TWICE, !ableToReplace.contains(other))
                    && !isRestored(value)) {
                add("I3", key, "value #" + value + " stands beside #" + other + ", which has overwritten it, " + where);
            }
        }
    }

    private void checkOnlyOne(ReadEvent found, String where) {
        if (found.values().size() > 1) {
            add("I12", found.key(), "values " + found.values() + " in a last-write-wins store, " + where);
        }
    }

    /** I12: the value that wins in the end was not followed by an acknowledged write that had seen it, or that began later. */
    private void checkWinner(ReadEvent end) {
        for (int value : end.values()) {
            for (WriteEvent write : history.writes) {
                if (!write.key.equals(end.key()) || write.number == value || write.outcome() != Outcome.OK) {
                    continue;
                }
                boolean hadSeenIt = past(List.of(write.number)).contains(value);
                long laterNanos = value >= 0 && value < history.writes.size()
                        ? write.beganNanos - history.writes.get(value).okNanos()
                        : 0;
                boolean mustWin = hadSeenIt
                        || (laterNanos > 0
                                && !removesOnlySeen(write)
                                && !history.exemptions.applies(
                                        Exemption.CLOCKS_CHOOSE_THE_WINNER, laterNanos <= history.skewNanosMax));
                if (mustWin && mustSurvive(write) && !isRestored(value)) {
                    add(
                            "I12",
                            end.key(),
                            "value #" + value + " wins in the end although #" + write.number
                                    + (hadSeenIt
                                            ? " had seen it and was acknowledged"
                                            : " began after it was acknowledged, and was acknowledged, too"));
                }
            }
        }
    }

    private static boolean removesOnlySeen(WriteEvent write) {
        return write.isDelete && write.hasContext;
    }

    /** I12: a put that is later than all other writes wins, unless a delete has seen it or was given no context. */
    private void checkLastPutIsLeft(ReadEvent end) {
        List<WriteEvent> writes = history.writes.stream()
                .filter(write -> write.key.equals(end.key()) && write.outcome() != Outcome.NOT_APPLIED)
                .toList();
        if (writes.stream().noneMatch(HistoryChecker::removesOnlySeen)) {
            return;
        }
        for (WriteEvent put : writes) {
            if (!put.isDelete
                    && put.outcome() == Outcome.OK
                    && !end.allRoots().contains(put.number)
                    && writes.stream().allMatch(other -> other == put || mustLoseTo(other, put))
                    && mustSurvive(put)) {
                add("I12", end.key(), "value #" + put.number + " was removed by a delete that had not seen it");
            }
        }
    }

    private boolean mustLoseTo(WriteEvent write, WriteEvent put) {
        return removesOnlySeen(write)
                ? !past(List.of(write.number)).contains(put.number)
                : put.beganNanos - history.skewNanosMax > write.okNanos();
    }

    /** I1 in a last-write-wins store: if any write was acknowledged, a value or a tombstone remains. */
    private void checkSomethingIsLeft(ReadEvent end) {
        for (WriteEvent write : history.writes) {
            if (end.allRoots().isEmpty()
                    && write.key.equals(end.key())
                    && write.outcome() == Outcome.OK
                    && mustSurvive(write)) {
                add(
                        "I1",
                        end.key(),
                        "write #" + write.number
                                + " was acknowledged, and the key has neither a value nor a tombstone");
            }
        }
    }

    private void add(String invariant, String key, String what) {
        violations.add(invariant + " " + key + ": " + what);
    }

    private Set<Integer> past(Collection<Integer> roots) {
        TreeSet<Integer> all = new TreeSet<>();
        for (int root : roots) {
            all.addAll(pasts.computeIfAbsent(root, history::pastOf));
        }
        return all;
    }
}

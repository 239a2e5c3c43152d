package io.dynamo.tests.check;

import io.dynamo.tests.check.CallEvent.Consistency;
import io.dynamo.tests.check.CallEvent.Content;
import io.dynamo.tests.check.WriteEvent.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Checks the calls on one record, counter or plain value against the promises of the user documentation:
 *
 * <ul>
 *   <li>I1, I6: an acknowledged write is found, until a delete or put removes it or the whole key expires.
 *       An edit of a record also loses to a delete that it has not seen. An add to a counter never does,
 *       and neither does a later put.
 *   <li>I2, I8: nothing is found that was not written, or was refused.
 *   <li>I3: each add counts once, and any number of puts set a sum once.
 *   <li>I5: a delete or put removes the earlier writes for good, and so does expiry.
 *       An edit that has lost to a delete does not appear in a record that is created afterwards.
 *   <li>BACK: a watch never goes back.
 * </ul>
 *
 * <p>What a call owes follows from its time and its options, never from what its own read happened to see.
 */
public final class CallChecker {

    /** The balance that every put of a record sets. */
    public static final long BALANCE = 100;

    private final String key;
    private final boolean isRecord;
    private final Evidence evidence;
    private final Exemptions exemptions;
    private final List<CallEvent> calls = new ArrayList<>();
    private final Map<String, List<CallEvent>> notificationsByWatch = new TreeMap<>();
    private final List<String> violations = new ArrayList<>();

    /** Reports what clocks and faults did to the key. */
    public interface Evidence {

        /** Returns whether the key had expired by a time, while it had one of these marks. */
        boolean hadExpired(long marks, long nanos);

        /**
         * Returns whether a sibling with one of the {@code marks}, but without the {@code removed} one, had expired by a
         * time, and a longer-lived sibling still has that mark.
         */
        boolean hadExpiredWithout(long marks, long removed, long nanos);

        /** Returns whether a mark had expired by a time, and a longer-lived sibling or a right clock may bring it back. */
        boolean mayBeExtended(long mark, long nanos);

        /**
         * Returns whether a mark was still live on the slowest clock, when a watch read what it reported at a time.
         * Versions with a mark of {@code news} do not count, so an update cannot excuse a mark that it has revived.
         */
        boolean wasLiveOnSomeClock(long mark, long news, long notifiedNanos);

        /** Returns whether two coordinators executed the put of a plain value. */
        boolean wasExecutedTwice(long mark);

        /** Returns the largest difference between two clocks. */
        long skewNanosMax();

        /** Returns the faults that have destroyed data since a time. */
        List<DataLoss> lossesSince(long nanos);
    }

    /**
     * A fault that destroyed data.
     *
     * @param left the marks of all disks together, just after the fault
     * @param removed the marks that these disks still know to be removed, or that were purged
     * @param isBeyondW whether W or more nodes have lost data
     * @param restored the marks that a snapshot may bring back, because the operator has accepted it
     */
    public record DataLoss(long nanos, long left, long removed, boolean isBeyondW, long restored) {}

    public CallChecker(String key, boolean isRecord, Evidence evidence, Exemptions exemptions) {
        this.isRecord = isRecord;
        this.key = key;
        this.evidence = evidence;
        this.exemptions = exemptions;
    }

    /** Adds a call that begins, and returns it. */
    public CallEvent add(CallEvent call) {
        calls.add(call);
        return call;
    }

    /** Adds what the named watch passed to its listener. */
    public void notified(String watch, Content content, long nowNanos) {
        // Its read may have begun at any time.
        notificationsByWatch
                .computeIfAbsent(watch, first -> new ArrayList<>())
                .add(add(new CallEvent(watch, Consistency.SLOPPY, 0, 0)
                        .returned(content)
                        .ended(Outcome.OK, nowNanos)));
    }

    /** Returns the violations of a complete history, each beginning with the invariant and the key. */
    public List<String> check() {
        for (CallEvent read : calls) {
            if (read.result != null) {
                checkSums(read, read.result);
                checkMarks(read);
            }
        }
        notificationsByWatch.values().forEach(this::checkWatch);
        return violations;
    }

    private void checkMarks(CallEvent read) {
        long unwritten = read.shown();
        for (CallEvent write : calls) {
            for (long mark : each(write.adds)) {
                if ((read.shown() & mark) == 0) {
                    checkMissing(read, write, mark);
                } else if (write.outcome == Outcome.NOT_APPLIED) {
                    violated("I8", read, "shows the refused", mark);
                } else {
                    calls.stream()
                            .filter(removal ->
                                    mustHide(removal, read, write, mark) || mustDiscard(removal, read, write))
                            .forEach(removal -> violated("I5", read, "follows " + removal + ", but shows", mark));
                }
            }
            unwritten &= ~write.adds;
        }
        if (unwritten != 0) {
            violated("I2", read, "shows the unwritten", unwritten);
        }
    }

    private void checkMissing(CallEvent read, CallEvent write, long mark) {
        if (mayBeRemoved(read, write, mark) || isClearedAfterExpiry(read, mark)) {
            return;
        }
        if (calls.stream().anyMatch(update -> (read.shown() & update.adds) != 0 && (update.shown() & mark) != 0)) {
            violated("I1", read, "shows an update, but lacks a part of its result:", mark);
        } else if (write.isAcknowledgedBefore(read)
                && !evidence.hadExpired(mark, read.endedNanos)
                && !mayMiss(read, write, mark)
                && !isExempt(
                        Exemption.ALL_COPIES_DESTROYED,
                        write,
                        read,
                        loss -> loss.isBeyondW && (loss.left & mark) == 0)) {
            violated(read.consistency == Consistency.CONVERGED ? "I1" : "I6", read, "lacks the acknowledged", mark);
        }
    }

    private boolean mayBeRemoved(CallEvent read, CallEvent write, long mark) {
        return removals(read, write, mark).findAny().isPresent() || (lostToDeletes(read) & mark) != 0;
    }

    /** A put that finds its key expired clears all of the old record, as a delete does, even its preserved sums. */
    private boolean isClearedAfterExpiry(CallEvent read, long mark) {
        return calls.stream()
                .filter(put -> put.isPut() && (put.adds & read.shown()) != 0)
                .anyMatch(put -> evidence.hadExpired(mark, put.endedNanos));
    }

    /** Returns the calls that may have seen and removed a mark before a read. */
    private Stream<CallEvent> removals(CallEvent read, CallEvent write, long mark) {
        return calls.stream()
                .filter(removal -> (removal.removes & mark) != 0
                        && removal.outcome != Outcome.NOT_APPLIED
                        && removal.endedNanos >= write.beganNanos
                        && removal.beganNanos <= read.endedNanos);
    }

    /** Returns the marks of a record that deletes may have seen before a read, and those of later edits of that state. */
    private long lostToDeletes(CallEvent read) {
        long lost = 0;
        for (long previous = -1; isRecord && lost != previous; ) {
            previous = lost;
            for (CallEvent write : calls) {
                if ((write.adds & ~lost) != 0
                        && (removals(read, write, write.adds).anyMatch(CallEvent::isDelete)
                                || (mayEdit(write, lost) && !isPutAfterAllDeletes(write, read)))) {
                    lost |= write.adds;
                }
            }
        }
        return lost;
    }

    private boolean isPutAfterAllDeletes(CallEvent put, CallEvent read) {
        return put.isPut()
                && calls.stream()
                        .filter(call -> call.isDelete() && call.outcome != Outcome.NOT_APPLIED)
                        .allMatch(delete -> delete.beganNanos > read.endedNanos || isEarlierOnAllClocks(delete, put));
    }

    private boolean isEarlierOnAllClocks(CallEvent call, CallEvent other) {
        return call.outcome == Outcome.OK && other.beganNanos - call.endedNanos > evidence.skewNanosMax();
    }

    /** Returns the puts that may have missed a delete of the record, and be later than it. */
    private Stream<CallEvent> overrulingPuts(CallEvent delete, CallEvent read) {
        return calls.stream()
                .filter(put -> isRecord && delete.isDelete() && put.isPut() && put.outcome != Outcome.NOT_APPLIED)
                .filter(put -> put.beganNanos <= read.endedNanos && !isEarlierOnAllClocks(put, delete))
                .filter(put -> !delete.isAcknowledgedBefore(put)
                        || !put.mustSee(delete, 0)
                        || isReadAfterDataLoss(delete, put));
    }

    /** A put that overrules a delete may have been merged with the writes that it has not seen. */
    private boolean isKeptBesideDelete(CallEvent delete, CallEvent read, CallEvent write, long mark) {
        return exemptions.applies(
                Exemption.PUT_OVERRULES_DELETE,
                overrulingPuts(delete, read).anyMatch(put -> !put.mustSee(write, mark)));
    }

    /** Returns whether a write may have found a record, and only these marks in it. Otherwise it has created one. */
    private boolean mayEdit(CallEvent edit, long marks) {
        if (edit.result != null) {
            long found = edit.shown() & ~edit.adds;
            return found != 0 && (found & ~marks) == 0;
        }
        return calls.stream()
                .filter(write -> (write.adds & marks) != 0 && write.beganNanos <= edit.endedNanos)
                .anyMatch(write -> calls.stream().noneMatch(removal -> mustHide(removal, edit, write, write.adds)));
    }

    private boolean mayMiss(CallEvent read, CallEvent write, long mark) {
        return exemptions.applies(Exemption.QUORUMS_DO_NOT_OVERLAP, !read.mustSee(write, mark))
                || (read.consistency != Consistency.CONVERGED && isReadAfterDataLoss(write, read));
    }

    /** Returns whether an update has edited a record of which a delete has removed everything. */
    private boolean mustDiscard(CallEvent delete, CallEvent read, CallEvent edit) {
        long found = edit.shown() & ~edit.adds;
        return isRecord
                && delete.isDelete()
                && found != 0
                && calls.stream()
                        .allMatch(write -> LongStream.of(each(write.adds & found))
                                .allMatch(mark -> mustHide(delete, read, write, mark)))
                && !exemptions.applies(Exemption.EDIT_OF_RECREATED_RECORD, mayBeCreatedBeside(delete, read));
    }

    /** Returns whether a call may have created or put the record, without seeing a delete or being seen by it. */
    private boolean mayBeCreatedBeside(CallEvent delete, CallEvent read) {
        return calls.stream()
                .filter(write -> write.adds != 0 && (write.shown() & ~write.adds) == 0)
                .filter(write -> write.outcome != Outcome.NOT_APPLIED && write.beganNanos <= read.endedNanos)
                .anyMatch(write -> !mustFollow(write, delete, 0) && !mustFollow(delete, write, write.adds));
    }

    private boolean mustFollow(CallEvent later, CallEvent earlier, long mark) {
        return earlier.isAcknowledgedBefore(later)
                && later.mustSee(earlier, mark)
                && !isReadAfterDataLoss(earlier, later);
    }

    /** Returns whether a removal forbids a read to show a mark. */
    private boolean mustHide(CallEvent removal, CallEvent read, CallEvent write, long mark) {
        return (removal.removes & mark) != 0
                && write.isAcknowledgedBefore(removal)
                && removal.isAcknowledgedBefore(read)
                && !mayMiss(read, removal, 0)
                && !exemptions.applies(Exemption.UNSEEN_BY_DELETE, !removal.mustSee(write, mark))
                && !isReadAfterDataLoss(write, removal)
                && !isExempt(
                        Exemption.ALL_COPIES_DESTROYED,
                        removal,
                        read,
                        loss -> loss.isBeyondW && (loss.removed & mark) == 0)
                && !isExempt(Exemption.ACCEPTED_SNAPSHOT, removal, read, loss -> (loss.restored & mark) != 0)
                && !exemptions.applies(Exemption.EXECUTED_TWICE, evidence.wasExecutedTwice(mark))
                && !isKeptBesideDelete(removal, read, write, mark)
                && !hasExpired(removal, read, mark)
                && !isForgottenByCreation(removal, mark)
                && !isExtendedByCreation(removal, read, mark);
    }

    /** A call that creates an expired key again replaces the put that it has stored, and extends an update it lacks. */
    private boolean isExtendedByCreation(CallEvent put, CallEvent read, long mark) {
        return calls.stream()
                .filter(creation -> (creation.adds & read.shown()) != 0 && creation.shown() == creation.adds)
                .filter(creation -> (put.adds & read.shown()) == 0)
                .filter(creation -> evidence.hadExpired(put.adds, creation.endedNanos))
                .anyMatch(creation -> updatesThatFound(mark, read.shown())
                        .filter(update -> !update.isAcknowledgedBefore(put))
                        .anyMatch(update -> evidence.mayBeExtended(update.adds, creation.endedNanos)));
    }

    /** An update that creates an expired key again drops its history, so a later removal clears nothing from a renewal. */
    private boolean isForgottenByCreation(CallEvent removal, long mark) {
        return calls.stream()
                .filter(update -> update.adds != 0 && !update.isPut() && (update.shown() & mark) == 0)
                .filter(update -> update.outcome != Outcome.NOT_APPLIED && update.beganNanos <= removal.endedNanos)
                .anyMatch(update -> evidence.mayBeExtended(mark, Math.min(update.endedNanos, removal.endedNanos)));
    }

    /** Returns the updates that have read a mark, and added one of the {@code added} marks. */
    private Stream<CallEvent> updatesThatFound(long mark, long added) {
        return calls.stream()
                .filter(update -> (update.adds & added) != 0 && (update.shown() & ~update.adds & mark) != 0);
    }

    /** A removal is lost with the sibling that carries it, if that expires before a longer-lived one arrives. */
    private boolean hasExpired(CallEvent removal, CallEvent read, long mark) {
        return exemptions.applies(
                Exemption.EXTENSION_ARRIVED_LATE,
                calls.stream()
                        .anyMatch(carrier -> carrier.endedNanos >= removal.beganNanos
                                && evidence.hadExpiredWithout(carrier.adds, mark, read.endedNanos)));
    }

    private boolean isReadAfterDataLoss(CallEvent write, CallEvent read) {
        return isExempt(Exemption.READ_AFTER_DATA_LOSS, write, read, loss -> true);
    }

    private boolean isExempt(Exemption exemption, CallEvent write, CallEvent read, Predicate<DataLoss> cause) {
        return exemptions.applies(
                exemption,
                evidence.lossesSince(write.beganNanos).stream()
                        .anyMatch(loss -> loss.nanos <= read.endedNanos && cause.test(loss)));
    }

    private void checkSums(CallEvent read, Content content) {
        if ((content.sum() & CallEvent.ADDS) != 0) {
            violated("I3", read, "has counted or deducted twice", content.sum() & CallEvent.ADDS);
        }
        // A put removes the item of an update together with its add to the balance.
        long ofUpdates = content.items() & content.sum();
        long ofPuts = content.balance() - ofUpdates;
        long expected = content.items() == ofUpdates ? 0 : BALANCE;
        // A put that finds its balance does not write it again, so a delete can take that balance alone.
        if (isRecord && ofPuts != expected && (ofPuts != 0 || lostToDeletes(read) == 0)) {
            violations.add("I3 " + key + ": " + read + " shows a balance of " + content.balance() + " instead of "
                    + (ofUpdates + expected));
        }
    }

    private void checkWatch(List<CallEvent> notifications) {
        long previous = 0;
        long previousNanos = 0;
        long seen = 0;
        for (CallEvent read : notifications) {
            long news = read.shown() & ~seen;
            for (CallEvent write : calls) {
                for (long mark : each(write.adds & seen & (previous ^ read.shown()))) {
                    boolean isGone = (previous & mark) != 0;
                    boolean isExplained = isGone
                            ? mayBeRemoved(read, write, mark) || evidence.hadExpired(mark, read.endedNanos)
                            : mayReturn(read, write, mark, news)
                                    || isLiveOnSlowerClock(read, mark, news, previousNanos);
                    if (!isExplained && !isReadAfterDataLoss(write, read)) {
                        violated("BACK", read, isGone ? "no longer shows" : "shows again", mark);
                    }
                }
            }
            previous = read.shown();
            previousNanos = read.endedNanos;
            seen |= previous;
        }
    }

    /** Returns whether a watch may show a mark again, together with marks that are new to it. */
    private boolean mayReturn(CallEvent read, CallEvent write, long mark, long news) {
        return evidence.mayBeExtended(mark, read.endedNanos)
                || calls.stream().anyMatch(removal -> (removal.removes & mark) != 0 && hasExpired(removal, read, mark))
                || calls.stream().anyMatch(delete -> isKeptBesideDelete(delete, read, write, mark))
                || exemptions.applies(
                        Exemption.EDIT_OF_RECREATED_RECORD,
                        news != 0
                                && mayEdit(write, lostToDeletes(read) & ~write.adds)
                                && calls.stream().anyMatch(call -> call.isDelete() && mayBeCreatedBeside(call, read)));
    }

    /** A watch that saw the key expire may read a concurrent update through a node whose clock is behind. */
    private boolean isLiveOnSlowerClock(CallEvent read, long mark, long news, long goneNanos) {
        return exemptions.applies(
                Exemption.UPDATED_WHILE_EXPIRING,
                (updatesThatFound(mark, news).findAny().isPresent() || mayBeKeptWithoutResult(mark, news))
                        && evidence.wasLiveOnSomeClock(mark, news, read.endedNanos)
                        && evidence.hadExpired(mark, goneNanos));
    }

    /** An increment, a put of a record or a failed update returns no result, and may have kept a mark. */
    private boolean mayBeKeptWithoutResult(long mark, long added) {
        return calls.stream()
                .anyMatch(write -> write.result == null && (write.adds & added) != 0 && (write.removes & mark) == 0);
    }

    private static long[] each(long marks) {
        return LongStream.iterate(marks, rest -> rest != 0, rest -> rest & (rest - 1))
                .map(Long::lowestOneBit)
                .toArray();
    }

    private void violated(String invariant, CallEvent read, String what, long marks) {
        violations.add(invariant + " " + key + ": " + read + " " + what + " " + CallEvent.describe(marks));
    }

    /** Returns the calls as text, one per line. */
    public String timeline() {
        return calls.stream()
                .map(call -> "  " + call + (call.result == null ? "" : ": " + CallEvent.describe(call.shown())) + "\n")
                .collect(Collectors.joining());
    }
}

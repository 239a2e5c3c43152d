package io.dynamo.tests.change;

import io.dynamo.api.document.Document;
import io.dynamo.tests.check.Exemption;
import io.dynamo.tests.check.Exemptions;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Checks every read of one document against the writes so far (ADR 0045).
 *
 * <p>Each update leaves two <em>marks</em>: an element in a set, and an add to two bits of a sum that no other update uses.
 * So a read shows which updates it contains, and how often each was counted. Update n has the marks 2n and 2n + 1.
 *
 * <p>An update that renews its paths, as counters and the cart do, never loses to a delete that has not seen it. Any other
 * update loses if deletes have seen all the creations that it has found. A document with a mark always has a creation.
 */
final class DocumentChecker {
    private static final int ADDS_PER_SUM = 31;
    private static final int SUMS_AT_ONCE = 3;

    enum Fate {
        UNKNOWN,
        APPLIED,
        NOT_APPLIED
    }

    /** An update or a delete, as its function last ran. */
    static final class Write {
        final int number;
        final String node;
        final Duration began;
        Fate fate = Fate.UNKNOWN;
        boolean isDelete;
        // The marks of the updates that came before it, and those of them that are gone after it.
        private BitSet past = new BitSet();
        private BitSet gone = new BitSet();
        private BitSet shown = new BitSet();
        private final BitSet taken = new BitSet();
        // The numbers of the writes that have created the document which it has found.
        private BitSet creators = new BitSet();
        private boolean readsAgain;
        private String removedSum = "";
        private long compactedMillis;
        private Duration ended = ChronoUnit.FOREVER.getDuration();

        private Write(int number, String node, Duration began) {
            this.number = number;
            this.node = node;
            this.began = began;
        }

        @Override
        public String toString() {
            return number + " (" + fate + ", through " + node + " at " + began.toMillis() + " ms)";
        }
    }

    private final String key;
    private final boolean renews;
    private final Supplier<Duration> clock;
    private final Duration compactionAge;
    private final Exemptions exemptions;
    private final List<Write> writes = new ArrayList<>();

    /** No change is compacted before it has the {@code compactionAge}, whatever the clocks say. */
    DocumentChecker(
            String key, boolean renews, Supplier<Duration> clock, Duration compactionAge, Exemptions exemptions) {
        this.renews = renews;
        this.exemptions = exemptions;
        this.key = key;
        this.clock = clock;
        this.compactionAge = compactionAge;
    }

    Write begin(String node) {
        writes.add(new Write(writes.size(), node, clock.get()));
        return writes.get(writes.size() - 1);
    }

    void end(Write write, Fate fate) {
        if (fate == Fate.NOT_APPLIED && write.fate == Fate.APPLIED) {
            throw new AssertionError(key + ": update " + write + " was read, and then reported as not applied");
        }
        write.fate = write.fate == Fate.APPLIED ? Fate.APPLIED : fate;
        write.ended = clock.get();
    }

    /** Checks the document that a write has read, and forgets any earlier run of its function. */
    void read(Write write, Document document) {
        write.shown = marks(document);
        write.creators = new BitSet();
        document.children("/created").forEach(number -> write.creators.set(Integer.parseInt(number)));
        write.past = new BitSet();
        write.gone = new BitSet();
        write.taken.clear();
        write.removedSum = "";
        write.compactedMillis = document.compactedMillis();
        write.shown.stream().forEach(mark -> include(write, writes.get(mark / 2)));
        check(write, document);
    }

    /** Checks a document that must contain all writes that were acknowledged, or seen by any read. */
    void checkComplete(Document document) {
        Write reader = new Write(-1, "", clock.get());
        read(reader, document);
        writes.stream().filter(write -> write.fate == Fate.APPLIED).forEach(write -> include(reader, write));
        check(reader, document);
    }

    /** Returns a check for the documents that one watcher gets. Each must follow from all earlier ones. */
    Consumer<Document> watcher() {
        BitSet past = new BitSet();
        BitSet gone = new BitSet();
        return document -> {
            Write reader = new Write(-1, "a watch", clock.get());
            read(reader, document);
            reader.past.or(past);
            reader.gone.or(gone);
            check(reader, document);
            past.or(reader.past);
            gone.or(reader.gone);
        };
    }

    Document update(Write write, Document old) {
        int digit = write.number / SUMS_AT_ONCE % ADDS_PER_SUM;
        Document existing = renews ? old.renew("").renew("/set").renew("/sums") : create(write, old);
        return existing.add(sumOf(write.number), 1L << 2 * digit)
                .set("/set/" + write.number, "true")
                .set("/last", "" + write.number);
    }

    /** Creates the document if it is missing, with a field that no later update writes. */
    Document create(Write write, Document old) {
        return renews || old.exists()
                ? old
                : old.set("/created/" + write.number, "true").renew("/set").renew("/sums");
    }

    Document removeElement(Write write, Document old, int number) {
        take(write, 2 * number);
        return old.remove("/set/" + number);
    }

    /** Removes the sum that the update with this number adds to. */
    Document removeSum(Write write, Document old, int number) {
        write.removedSum = sumOf(number);
        write.shown.stream()
                .filter(mark -> mark % 2 == 1 && sumOf(mark / 2).equals(write.removedSum))
                .forEach(mark -> take(write, mark));
        return old.remove(write.removedSum);
    }

    void delete(Write write) {
        write.isDelete = true;
        write.shown.stream().forEach(mark -> take(write, mark));
    }

    /** Notes that a delete reads by itself, so that it may also take the updates that begin before it ends. */
    void readsAgain(Write write) {
        write.readsAgain = true;
    }

    private static void take(Write write, int mark) {
        write.taken.set(mark);
        write.gone.set(mark);
    }

    private void include(Write reader, Write seen) {
        if (seen.fate == Fate.NOT_APPLIED || seen == reader) {
            throw new AssertionError(key + ": a read shows update " + seen + ", which was refused");
        }
        // Updates that share a write see each other before it is sent (ADR 0061).
        if (!seen.node.equals(reader.node) || seen.ended.compareTo(reader.began) <= 0) {
            seen.fate = Fate.APPLIED;
        }
        reader.past.or(seen.past);
        reader.gone.or(seen.gone);
        if (!seen.isDelete) {
            reader.past.set(2 * seen.number, 2 * seen.number + 2);
        }
    }

    private void check(Write reader, Document document) {
        BitSet returned = (BitSet) reader.shown.clone();
        returned.and(reader.gone);
        refuse("removed or deleted, but back", returned, reader);

        BitSet missing = (BitSet) reader.past.clone();
        missing.andNot(reader.shown);
        missing.andNot(reader.gone);
        // These may return, if a concurrent update has created the document again.
        missing.stream()
                .filter(mark -> mayHaveLostToDelete(writes.get(mark / 2)))
                .boxed()
                .toList()
                .forEach(missing::clear);
        BitSet lost = new BitSet();
        missing.stream()
                .filter(mark -> writes.stream().noneMatch(write -> mayHaveTaken(write, mark)))
                .filter(mark -> !exemptions.applies(
                        Exemption.REMOVAL_BESIDE_COMPACTION,
                        writes.stream().anyMatch(write -> mayHaveTakenBase(write, mark, document))))
                .forEach(lost::set);
        refuse("lost", lost, reader);
        reader.gone.or(missing);

        if (!renews && !reader.shown.isEmpty() && reader.creators.isEmpty()) {
            throw new AssertionError(key + ": an edit has survived the delete of its document: " + document);
        }

        int last = document.get("/last").map(Integer::parseInt).orElse(-1);
        boolean isWrong = last < 0
                ? !reader.shown.isEmpty()
                : reader.shown.stream()
                        .anyMatch(mark -> writes.get(mark / 2).past.get(2 * last));
        if (isWrong) {
            throw new AssertionError(key + ": the field /last is missing or was overwritten in " + document);
        }
    }

    private boolean mayHaveLostToDelete(Write edit) {
        return !edit.creators.isEmpty()
                && edit.creators.stream()
                        .allMatch(creator -> writes.stream().anyMatch(write -> mayHaveDeleted(write, creator)));
    }

    private boolean mayHaveDeleted(Write delete, int creator) {
        return delete.isDelete
                && delete.fate != Fate.NOT_APPLIED
                && (delete.creators.get(creator)
                        || (delete.readsAgain && writes.get(creator).began.compareTo(delete.ended) <= 0));
    }

    private boolean mayHaveTaken(Write removal, int mark) {
        return removal.fate != Fate.NOT_APPLIED
                && (removal.taken.get(mark)
                        || removal.readsAgain && writes.get(mark / 2).began.compareTo(removal.ended) <= 0);
    }

    /**
     * A removal that is concurrent with compaction takes the whole base, with the old adds that its read has missed. A
     * delete does so only if it has missed another removal too.
     */
    private boolean mayHaveTakenBase(Write removal, int mark, Document document) {
        Write update = writes.get(mark / 2);
        return removal.fate != Fate.NOT_APPLIED
                && mark % 2 == 1
                && (removal.isDelete
                        ? writes.stream().anyMatch(other -> removes(other, update) && mayMiss(removal, other))
                        : removes(removal, update))
                && !update.past.get(2 * removal.number)
                && document.compactedMillis() > removal.compactedMillis
                && update.began.plus(compactionAge).compareTo(removal.ended) < 0;
    }

    private static boolean removes(Write removal, Write update) {
        return removal.fate != Fate.NOT_APPLIED
                && (removal.isDelete || removal.removedSum.equals(sumOf(update.number)));
    }

    private static boolean mayMiss(Write delete, Write other) {
        return other != delete
                && (other.isDelete
                        ? other.taken.intersects(delete.shown) || other.ended.compareTo(delete.began) >= 0
                        : !delete.past.get(2 * other.number));
    }

    private void refuse(String what, BitSet marks, Write reader) {
        if (!marks.isEmpty()) {
            throw new AssertionError(marks.stream()
                    .limit(4)
                    .mapToObj(mark -> (mark % 2 == 0 ? "the element of " : "the add of ") + writes.get(mark / 2))
                    .collect(Collectors.joining(", ", key + ": " + what + " in the read of " + reader + ": ", "")));
        }
    }

    private BitSet marks(Document document) {
        BitSet marks = new BitSet();
        document.children("/set").forEach(element -> marks.set(2 * Integer.parseInt(element)));
        for (String name : document.children("/sums")) {
            int number = Integer.parseInt(name);
            for (long rest = document.sum("/sums/" + name); rest != 0; rest >>>= 2, number += SUMS_AT_ONCE) {
                if ((rest & 3) > 1) {
                    throw new AssertionError(key + ": the add of " + number + " was counted or deducted twice");
                }
                marks.set(2 * number + 1, (rest & 3) == 1);
            }
        }
        return marks;
    }

    /** A sum is named after the first update that adds to it. */
    private static String sumOf(int number) {
        return "/sums/" + (number - number % (ADDS_PER_SUM * SUMS_AT_ONCE) + number % SUMS_AT_ONCE);
    }

    @Override
    public String toString() {
        List<Write> applied =
                writes.stream().filter(write -> write.fate == Fate.APPLIED).toList();
        return key + ": " + applied.size() + " of " + writes.size() + " writes applied, "
                + applied.stream().filter(write -> write.isDelete).count() + " deletes, compacted "
                + applied.stream()
                        .mapToLong(write -> write.compactedMillis)
                        .filter(time -> time > 0)
                        .distinct()
                        .count() + " times";
    }
}

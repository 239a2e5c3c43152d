package io.dynamo.api.document;

import io.dynamo.api.WriteId;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Makes documents as a cluster would: writers read any earlier state, and some settle after a complete
 * read. Each state knows which changes it contains, so that a model can say what it must show.
 */
final class DocumentHistory {
    static final List<String> FIELDS = List.of("/a", "/b", "/c");
    static final List<String> ITEMS = List.of("/x", "/y");
    static final long MARGIN_MILLIS = 70_000;
    private static final List<String> NESTED = List.of("/m", "/m/k", "/m/k/f", "/m/l");
    private static final int WRITERS = 3;

    enum Kind {
        SET,
        ADD,
        REMOVE
    }

    /** The amount of an add is a bit of its own. That of the removal of an item has the bits that its read showed. */
    record Change(Kind kind, String path, long amount, long millis) {}

    record State(Document document, BitSet known) {
        State merge(State other) {
            BitSet union = (BitSet) known.clone();
            union.or(other.known);
            return new State(Document.RECONCILER.merge(document, other.document), union);
        }
    }

    final List<Change> changes = new ArrayList<>();
    private final List<State> states = new ArrayList<>(List.of(new State(Document.EMPTY, new BitSet())));
    private final Document.@Nullable Dot[] dots = new Document.Dot[WRITERS];
    private final RandomGenerator random;
    private long now = 10 * MARGIN_MILLIS;

    DocumentHistory(long seed, int updates) {
        random = new SplittableRandom(seed);
        for (int i = 0; i < updates; i++) {
            now += 1 + random.nextInt(random.nextInt(4) == 0 ? 100_000 : 5_000);
            states.add(update(read()));
        }
    }

    State any() {
        return states.get(random.nextInt(states.size()));
    }

    State all() {
        return states.stream().reduce(State::merge).orElseThrow();
    }

    private State read() {
        State newest = states.get(states.size() - 1);
        return switch (random.nextInt(5)) {
            case 0 -> any();
            case 1 -> any().merge(newest);
            case 2 -> complete();
            default -> newest;
        };
    }

    /** Has all old changes, and some of the recent ones. */
    private State complete() {
        State read = states.get(0);
        for (int i = 0; i < changes.size(); i++) {
            if (changes.get(i).millis() < now - MARGIN_MILLIS || random.nextBoolean()) {
                read = read.merge(states.get(i + 1));
            }
        }
        return new State(read.document.settle(now - MARGIN_MILLIS), read.known);
    }

    private State update(State read) {
        long bit = 1L << changes.size();
        String field = pick(FIELDS);
        String item = pick(ITEMS);
        Change change = switch (random.nextInt(8)) {
            case 0, 1 -> new Change(Kind.SET, field, bit, now);
            case 2 -> new Change(read.document.get(field).isPresent() ? Kind.REMOVE : Kind.SET, field, bit, now);
            case 3 -> new Change(Kind.REMOVE, item, read.document.sum(item), now);
            case 4 -> new Change(Kind.values()[random.nextInt(3)], pick(NESTED), -bit, now);
            default -> new Change(Kind.ADD, item, bit, now);
        };
        Document liked = read.document.add("/likes", -bit);
        Document pending = switch (change.kind) {
            case SET -> liked.set(change.path, Long.toString(bit));
            case ADD -> liked.add(change.path, change.amount);
            case REMOVE -> liked.remove(change.path);
        };

        int writer = random.nextInt(WRITERS);
        Document.Stamped stamped = pending.stamp(new WriteId(now, random.nextLong()), dots[writer]);
        dots[writer] = stamped.dot();
        BitSet known = (BitSet) read.known.clone();
        known.set(changes.size());
        changes.add(change);
        return new State(stamped.document(), known);
    }

    private String pick(List<String> paths) {
        return paths.get(random.nextInt(paths.size()));
    }
}

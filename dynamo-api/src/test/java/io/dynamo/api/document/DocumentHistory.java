package io.dynamo.api.document;

import io.dynamo.api.WriteId;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Makes documents as a cluster would: writers read any earlier state, and some compact after a complete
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
        REMOVE,
        DELETE
    }

    /**
     * One update. The amount of an add is a bit of its own. That of a removal has the bits of the items that its read showed.
     *
     * @param sinceMillis a complete read beyond this time must include the update
     * @param writesRoot whether it creates or renews the root
     */
    record Change(
            Kind kind, String path, long amount, long wallMillis, long sinceMillis, BitSet seen, boolean writesRoot) {
        boolean replaces(String other) {
            return kind == Kind.DELETE || kind != Kind.ADD && path.equals(other);
        }
    }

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
    private final boolean renews;
    private long now = 1_000 * MARGIN_MILLIS;
    private long lowWatermarkMillis;

    /** If {@code renews} is set, each set and add renews the root, as the adds of a cart do. */
    DocumentHistory(long seed, int updates, boolean renews) {
        this.renews = renews;
        random = new SplittableRandom(seed);
        // In every other history a member is down, and the low watermark stands still.
        boolean compacts = seed % 2 == 0;
        for (int i = 0; i < updates; i++) {
            now += 1 + random.nextInt(random.nextInt(4) == 0 ? 100_000 : 5_000);
            if (compacts && random.nextBoolean()) {
                lowWatermarkMillis = now - MARGIN_MILLIS;
            }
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
            if (changes.get(i).sinceMillis() < lowWatermarkMillis || random.nextBoolean()) {
                read = read.merge(states.get(i + 1));
            }
        }
        return new State(read.document.compact(lowWatermarkMillis), read.known);
    }

    private State update(State read) {
        long bit = 1L << changes.size();
        String path = pick(List.of(FIELDS, ITEMS, ITEMS, NESTED).get(random.nextInt(4)));
        boolean adds = ITEMS.contains(path) || NESTED.contains(path) && random.nextBoolean();
        Kind kind = switch (random.nextInt(24)) {
            case 0 -> Kind.DELETE;
            case 1, 2, 3, 4, 5, 6 -> Kind.REMOVE;
            default -> adds ? Kind.ADD : Kind.SET;
        };
        Document pending = switch (kind) {
            case SET -> read.document.set(path, Long.toString(bit));
            case ADD -> read.document.add(path, bit);
            case REMOVE -> read.document.remove(path);
            case DELETE -> read.document.clear();
        };
        boolean isWrite = kind == Kind.ADD || kind == Kind.SET;
        boolean writesRoot = isWrite && (renews || !read.document.exists());
        pending = isWrite && renews ? pending.renew("") : pending;
        pending = changes.size() % 3 == 0 ? pending.markWhole() : pending;
        long shown = ITEMS.stream().mapToLong(read.document::sum).sum();

        int writer = random.nextInt(WRITERS);
        long wallMillis = random.nextInt(8) == 0 ? now + random.nextInt(-3_600_000, 300_000) : now;
        Document.Stamped stamped =
                pending.stamp(new WriteId(wallMillis, random.nextLong()), lowWatermarkMillis, dots[writer]);
        long amount = isWrite ? bit : shown;
        Change change = new Change(kind, path, amount, wallMillis, stamped.sinceMillis(), read.known, writesRoot);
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

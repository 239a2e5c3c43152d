package io.dynamo.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.document.Document;
import io.dynamo.json.Normalized.Part;
import io.dynamo.json.Normalized.Rule;
import io.dynamo.json.Normalized.Span;
import io.dynamo.json.internal.mapping.RecordMapper;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Checks the law of records: without a concurrent writer, a read after a put or an update returns the record that the
 * caller gave, as its constructor normalizes it, or the call throws. Each seed draws a class, and stored states that
 * come from merges, from other classes, and from a class with fewer fields. {@code -Drecord.classes=} sets their number.
 */
class RecordLawTest {
    private static final long FIRST_SEED = Long.getLong("dynamo.seed", 1);
    private static final int CLASSES = Integer.getInteger("record.classes", 50);
    private static final int STEPS = 30;
    private static final List<String> WORDS = List.of("a", "A", "b", "B", "c", "D");

    record OlderPart(@Id String id) {}

    record Older(int middle, List<OlderPart> parts, Map<String, OlderPart> shelves, OlderPart main) {}

    private final Normalized initial = Normalized.initial();
    private final List<String> wrong = new ArrayList<>();
    private int calls;
    private int refused;

    private long seed;
    private SplittableRandom random;
    private Writers writers;

    @AfterEach
    void forgetRules() {
        Normalized.RULES.remove();
    }

    @Test
    void read_afterAPutOrAnUpdate_returnsWhatTheCallerGave() {
        for (seed = FIRST_SEED; seed < FIRST_SEED + CLASSES; seed++) {
            random = new SplittableRandom(seed);
            writers = new Writers();
            runHistory();
        }

        System.out.println(wrong.size() + " of " + calls + " calls are wrong; " + refused + " were refused");
        assertThat(wrong.stream().limit(3))
                .as("%d of %d calls", wrong.size(), calls)
                .isEmpty();
        assertThat(refused).isBetween(1, calls / 5);
    }

    private void runHistory() {
        Normalized.RULES.remove();
        RecordMapper<Normalized> mapper =
                new RecordMapper<>("s", initial, () -> writers.millis, random::nextLong, () -> Integer.MAX_VALUE);
        Set<Rule> rules = drawRules();
        Document stored = Document.EMPTY;
        for (int step = 0; step < STEPS; step++) {
            int kind = random.nextInt(10);
            Normalized.RULES.set(kind == 0 ? drawRules() : kind == 1 ? Set.of() : rules);
            stored = switch (kind) {
                case 2 -> writers.update(stored, new Older(0, List.of(), Map.of(), null), this::changeAsOlder);
                case 3, 4, 5 -> Writers.merge(call(mapper, call(mapper, stored)), call(mapper, stored));
                default -> call(mapper, stored);
            };
        }
    }

    private Set<Rule> drawRules() {
        Set<Rule> rules = EnumSet.allOf(Rule.class);
        int oneIn = random.nextInt(2, 10);
        rules.removeIf(rule -> random.nextInt(oneIn) != 0);
        return rules;
    }

    /** Makes one put or update, and checks the read that follows. */
    private Document call(RecordMapper<Normalized> mapper, Document stored) {
        boolean isPut = random.nextInt(3) == 0;
        boolean isInPlace = random.nextBoolean();
        AtomicReference<Normalized> expected = new AtomicReference<>();
        UnaryOperator<Normalized> change = old -> {
            Normalized given = old;
            for (int changes = random.nextInt(4); changes > 0; changes--) {
                given = isInPlace ? changeInPlace(given) : changeFields(changeInPlace(given));
            }
            expected.set(given.copy());
            return given;
        };
        String call = "-Ddynamo.seed=" + seed + ": " + (isPut ? "put" : "update") + " with " + Normalized.RULES.get()
                + " on " + Json.of(stored);
        calls++;
        Document changed;
        try {
            changed = isPut
                    ? mapper.put("k", change.apply(mapper.read("k", stored)))
                            .apply(Optional.of(stored).filter(Document::exists))
                            .orElseThrow()
                    : mapper.update("k", change).apply(stored);
        } catch (IllegalArgumentException e) {
            refused++;
            if (!isInPlace || !e.getMessage().matches("(?s).*(a new record|a distinct @Id).*")) {
                wrong.add(call + " threw " + e);
            }
            return stored;
        }
        Document written = writers.stamp(changed);
        Normalized read = mapper.read("k", written);
        if (!read.equals(expected.get())) {
            wrong.add(call + "\n gave " + expected + "\n read " + read);
        }
        return written;
    }

    private Normalized changeFields(Normalized old) {
        return old.with(
                sometimes(random.nextInt(9), old.low()),
                sometimes(random.nextInt(9), old.middle()),
                sometimes(random.nextInt(9), old.high()),
                sometimes(sometimes(null, word()), old.name()),
                sometimes(old.coins() + amount(), old.coins()),
                sometimes(sometimes(null, change(old.main())), old.main()));
    }

    private Normalized changeInPlace(Normalized old) {
        switch (random.nextInt(14)) {
            case 0 -> change(old.tags(), word());
            case 1 -> change(old.roles(), word());
            case 2 -> change(old.stock(), amount());
            case 3 -> old.stock().merge(word(), amount(), Long::sum);
            case 4 -> change(old.recent(), random.nextInt(6));
            case 5 -> old.recent().add(0, random.nextInt(6));
            case 6 -> change(old.ranks(), random.nextInt(6));
            case 7 -> change(old.parts(), change(null));
            case 8 -> old.parts().replaceAll(part -> sometimes(change(part), part));
            case 9 -> change(old.shelves(), change(null));
            case 10 -> old.shelves().computeIfPresent(word(), (key, part) -> change(part));
            case 11 -> change(old.spans(), span());
            case 12 -> change(old.groups().computeIfAbsent(word(), key -> new HashSet<>()), word());
            default -> old.parts().stream().findFirst().ifPresent(part -> change(part.labels(), word()));
        }
        return old;
    }

    private <T> void change(Collection<T> elements, T element) {
        switch (random.nextInt(8)) {
            case 0 -> elements.clear();
            case 1, 2 -> elements.remove(element);
            default -> elements.add(element);
        }
    }

    private <V> void change(Map<String, V> entries, V value) {
        switch (random.nextInt(8)) {
            case 0 -> entries.clear();
            case 1, 2 -> entries.remove(word());
            default -> entries.put(word(), value);
        }
    }

    private Part change(Part old) {
        if (old == null) {
            return new Part(word(), span(), amount(), Set.of(word()));
        }
        Set<String> labels = new TreeSet<>(old.labels());
        change(labels, word());
        Span span = old.span() == null
                ? span()
                : new Span(
                        sometimes(random.nextInt(9), old.span().from()),
                        sometimes(random.nextInt(9), old.span().to()));
        return new Part(old.id(), span, old.count() + sometimes(amount(), 0L), labels);
    }

    /** Creates nested records that lack most of their fields. */
    private Older changeAsOlder(Older old) {
        OlderPart part = new OlderPart(word());
        if (!old.parts().contains(part)) {
            old.parts().add(part);
        }
        old.shelves().put(word(), part);
        return new Older(random.nextInt(9), old.parts(), old.shelves(), sometimes(part, old.main()));
    }

    private <T> T sometimes(T rare, T usual) {
        return random.nextInt(4) == 0 ? rare : usual;
    }

    private String word() {
        return WORDS.get(random.nextInt(WORDS.size()));
    }

    private long amount() {
        return random.nextInt(-5, 6);
    }

    private Span span() {
        return new Span(random.nextInt(3), random.nextInt(3));
    }
}

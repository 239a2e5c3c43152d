package io.dynamo.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.dynamo.api.document.Document;
import io.dynamo.json.internal.mapping.RecordMapper;
import java.awt.Point;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** A write that checks only the changed parts of a record accepts and stores what a read-back of the whole would. */
class ChangedPartsTest {
    private final Writers writers = new Writers();

    @SuppressWarnings("serial") // never serialized by Java
    static class Place extends Point {
        String label = "home";
    }

    @Test
    void changeInASuperclassOfTheJdk_isStored() {
        record Pin(@Whole Place place) {}
        Document stored = writers.put(Document.EMPTY, new Pin(null), new Pin(new Place()));

        stored = writers.change(stored, new Pin(null), pin -> pin.place.x = 5);

        assertThat(writers.read(stored, new Pin(null)).place.x).isEqualTo(5);
    }

    record Notes(String text, Set<String> tags) {}

    @Test
    void largeChangesWithinTheLimit_areStored() {
        RecordMapper<Notes> mapper = new RecordMapper<>("s", new Notes("", Set.of()), () -> 0, () -> 0, () -> 1 << 20);
        Document stored = Document.EMPTY;
        for (int half = 0; half < 2; half++) {
            List<String> tags = new Random(half)
                    .longs(3_000)
                    .mapToObj(bits -> new UUID(bits, bits).toString())
                    .toList();
            stored = writers.stamp(mapper.update("k", Player.inPlace(notes -> notes.tags.addAll(tags)))
                    .apply(stored));
        }
        Notes text = new Notes("x".repeat(1_000_001), Set.of());

        assertThat(mapper.read("k", stored).tags).hasSize(6_000);
        assertThat(mapper.read(
                        "k", mapper.put("k", text).apply(Optional.empty()).orElseThrow()))
                .isEqualTo(text);
    }

    static class Chain {
        Chain next;
    }

    @Test
    void valueThatIsTooDeepOnlyInItsRecord_isRefused() {
        record Holder(@Whole Chain chain) {}
        Chain first = new Chain();
        Chain last = first;
        for (int i = 1; i < 400; i++) {
            last.next = new Chain();
            last = last.next;
        }

        assertThatIllegalArgumentException()
                .isThrownBy(() -> writers.put(Document.EMPTY, new Holder(null), new Holder(first)))
                .withMessageContaining("nested too deeply");
    }

    record Pair(String getKey, String getValue) implements Map.Entry<String, String> {
        @Override
        public String setValue(String value) {
            throw new UnsupportedOperationException();
        }
    }

    @SuppressWarnings("ArrayRecordComponent") // two equal ones are the point
    record Blob(byte[] bytes) {}

    @Test
    void elementsThatJacksonWouldAlterOrJoin_areRefused() {
        record Odd(List<Pair> pairs, Set<Blob> blobs) {}
        Odd initial = new Odd(List.of(), Set.of());
        Document stored = writers.change(Document.EMPTY, initial, odd -> odd.blobs.add(new Blob(new byte[1])));

        assertThatIllegalArgumentException()
                .isThrownBy(() -> writers.change(stored, initial, odd -> odd.pairs.add(new Pair("a", "b"))));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> writers.change(stored, initial, odd -> odd.blobs.add(new Blob(new byte[1]))));
    }

    record Category(String name, Set<Category> children) {
        static Category nested(String leaf) {
            Category category = new Category(leaf, Set.of());
            for (int i = 0; i < 60; i++) {
                category = new Category("inner", Set.of(category));
            }
            return category;
        }
    }

    /** Testing each candidate twice would take 2^60 steps. */
    @Test
    void changeDeepInNestedSets_isStored() {
        Category initial = new Category("", Set.of());
        Document stored = writers.put(Document.EMPTY, initial, Category.nested("a"));

        stored = writers.update(stored, initial, old -> Category.nested("b"));

        assertThat(Json.of(stored)).contains("\"b\"").doesNotContain("\"a\"");
    }
}

package io.dynamo.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.document.Document;
import io.dynamo.internal.update.PreservingCodec;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** A key, an element or an id that another program has spelled differently is updated like any other. */
class ForeignSpellingTest {
    private static final String TEXT = "2026-01-01T01:00:00+01:00";
    private static final Instant TIME = Instant.parse("2026-01-01T00:00:00Z");
    private static final Instant LATER = TIME.plusSeconds(1);

    record Note(int size, String author) {}

    record OldNote(int size) {}

    record TextEvent(@Id String at, int size, String author) {}

    record Event(@Id Instant at, int size) {}

    record Texts(
            Map<String, Integer> values,
            @Sum Map<String, Long> sums,
            Map<String, Note> notes,
            Set<String> set,
            List<String> list,
            List<TextEvent> events) {}

    record Times(
            Map<Instant, Integer> values,
            @Sum Map<Instant, Long> sums,
            Map<Instant, OldNote> notes,
            Set<Instant> set,
            List<Instant> list,
            List<Event> events) {}

    private static final Texts NO_TEXTS = new Texts(Map.of(), Map.of(), Map.of(), Set.of(), List.of(), List.of());
    private static final Times NO_TIMES = new Times(Map.of(), Map.of(), Map.of(), Set.of(), List.of(), List.of());

    private final Writers writers = new Writers();
    private final Document stored = writers.put(Document.EMPTY, NO_TEXTS, texts(1));

    private static Texts texts(int size) {
        return new Texts(
                Map.of(TEXT, size),
                Map.of(TEXT, (long) size),
                Map.of(TEXT, new Note(size, "ann")),
                Set.of(TEXT),
                List.of(TEXT),
                List.of(new TextEvent(TEXT, size, "ann")));
    }

    private static Times times(Instant time, int size) {
        return new Times(
                Map.of(time, size),
                Map.of(time, (long) size),
                Map.of(time, new OldNote(size)),
                Set.of(time),
                List.of(time),
                List.of(new Event(time, size)));
    }

    @Test
    void updateThatChangesNothing_leavesTheRecord() {
        assertThat(writers.read(writers.update(stored, NO_TIMES, old -> old), NO_TEXTS))
                .isEqualTo(texts(1));
    }

    @Test
    void editOrPut_keepsTheSpellingAndTheUnknownFields() {
        assertThat(List.of(
                        writers.update(stored, NO_TIMES, _ -> times(TIME, 2)),
                        writers.put(stored, NO_TIMES, times(TIME, 2))))
                .allSatisfy(edited -> assertThat(writers.read(edited, NO_TEXTS)).isEqualTo(texts(2)));
    }

    @Test
    void additionOrReplacement_leavesEachMemberOnce() {
        Document added = writers.change(stored, NO_TIMES, old -> {
            old.values.put(LATER, 2);
            old.set.add(LATER);
            old.list.addFirst(LATER);
            old.events.addFirst(new Event(LATER, 2));
        });

        Texts read = writers.read(added, NO_TEXTS);
        assertThat(read.values).containsOnlyKeys(TEXT, LATER.toString());
        assertThat(read.set).containsOnly(TEXT, LATER.toString());
        assertThat(read.list).containsExactly(LATER.toString(), TEXT);
        assertThat(read.events)
                .containsExactly(
                        new TextEvent(LATER.toString(), 2, null),
                        texts(1).events.getFirst());
        assertThat(writers.read(writers.update(stored, NO_TIMES, _ -> times(LATER, 2)), NO_TIMES))
                .isEqualTo(times(LATER, 2));
    }

    @Test
    void concurrentIncrementsByBothPrograms_allCount() {
        Document merged = Writers.merge(
                writers.change(stored, NO_TIMES, old -> old.sums.merge(TIME, 10L, Long::sum)),
                writers.change(stored, NO_TEXTS, old -> old.sums.merge(TEXT, 100L, Long::sum)));

        assertThat(writers.read(merged, NO_TIMES).sums).isEqualTo(Map.of(TIME, 111L));
    }

    @Test
    void uuidKeyInCapitals_canBeUpdatedBeside() {
        record ByText(int size, Map<String, Integer> map) {}
        record ById(int size, Map<UUID, Integer> map) {}
        Map<String, Integer> map = Map.of("ABCDEF00-0000-0000-0000-000000000000", 1);
        Document put = writers.put(Document.EMPTY, new ByText(0, Map.of()), new ByText(1, map));

        Document updated = writers.update(put, new ById(0, Map.of()), old -> new ById(2, old.map));

        assertThat(writers.read(updated, new ByText(0, Map.of()))).isEqualTo(new ByText(2, map));
    }

    @Test
    @SuppressWarnings("unchecked") // the codec is that of the value's class
    void codec_keepsTheUnknownFieldsOfAnEntry() {
        record Log(Map<Instant, OldNote> notes) {}
        var codec = (PreservingCodec<Object>) (Object) Json.codec(Log.class);
        String json = "{\"notes\":{\"" + TEXT + "\":{\"author\":\"ann\",\"size\":1}}}";

        byte[] kept = codec.preserve(
                List.of(StandardCharsets.UTF_8.encode(json)), codec.encode(new Log(Map.of(TIME, new OldNote(2)))));

        assertThat(kept)
                .asString(StandardCharsets.UTF_8)
                .containsOnlyOnce("2026")
                .contains("ann", "\"size\":2");
    }
}

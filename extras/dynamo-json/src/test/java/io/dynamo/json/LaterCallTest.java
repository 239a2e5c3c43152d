package io.dynamo.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.document.Document;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Checks concurrent puts, removals and edits of one record, in every order of the siblings (ADR 0070). */
class LaterCallTest {
    record Room(
            String guest,
            String notes,
            Set<String> keys,
            @Sum long bill) {}

    record Task(@Id String id, String text) {}

    record Hotel(
            String name,
            @Nullable Room suite,
            Map<String, Room> rooms,
            @Sum Map<String, Long> stock,
            List<Task> tasks,
            Set<String> tags) {
        Hotel named(String other) {
            return new Hotel(other, suite, rooms, stock, tasks, tags);
        }

        Hotel with(@Nullable Room other) {
            return new Hotel(name, other, rooms, stock, tasks, tags);
        }
    }

    private static final Hotel NEW = new Hotel("", null, Map.of(), Map.of(), List.of(), Set.of());
    private static final Room ANN = new Room("Ann", "", Set.of("door"), 5);
    private static final Room EDITED = new Room("Ann", "allergic", Set.of("door", "safe"), 55);
    private static final Room BEN = new Room("Ben", "", Set.of(), 0);
    private static final List<Task> TASKS = List.of(new Task("a", ""), new Task("b", ""), new Task("c", ""));
    private static final Hotel RITZ = new Hotel("Ritz", ANN, Map.of("1", ANN), Map.of("soap", 3L), TASKS, Set.of("x"));

    private final Writers writers = new Writers();
    private final Document start = writers.update(Document.EMPTY, NEW, _ -> RITZ);

    @Test
    void laterPut_restoresWhatWasRemovedEditedOrMoved() {
        Document earlier = change(start, hotel -> {
            hotel.rooms.clear();
            hotel.stock.clear();
            hotel.tags.clear();
            hotel.tasks.add(hotel.tasks.removeFirst());
            hotel.tasks.set(0, new Task("b", "edited"));
        });
        earlier = writers.update(earlier, NEW, old -> old.named("Savoy").with(null));

        assertMerge(RITZ, earlier, put(start, RITZ));
    }

    @Test
    void addedElementsAndIncrements_surviveALaterPut() {
        Document earlier = writers.update(start, NEW, old -> old.with(EDITED));

        assertMerge(RITZ.with(new Room("Ann", "", EDITED.keys, 55)), earlier, put(start, RITZ));
    }

    @Test
    void laterRemovalsAndEdits_winOverAPut() {
        Document put = put(start, RITZ);
        Document later = writers.update(start, NEW, _ -> NEW.named("Savoy"));

        assertMerge(NEW.named("Savoy"), put, later);
    }

    @Test
    void laterPut_removesASumThatAnEarlierOneHasLeftAsItWas() {
        Hotel soldOut = new Hotel("Ritz", ANN, RITZ.rooms, Map.of(), TASKS, RITZ.tags);

        assertMerge(soldOut, put(start, RITZ.named("Savoy")), put(start, soldOut));
    }

    @Test
    void removalBeforeAPut_losesEvenAfterManyLaterRemovals() {
        Document other = change(start, hotel -> hotel.rooms.clear());
        Document put = put(start, RITZ);
        for (int i = 0; i < 30; i++) {
            String tag = "t" + i;
            other = change(change(other, hotel -> hotel.tags.add(tag)), hotel -> hotel.tags.remove(tag));
        }

        assertThat(read(Writers.merge(other, put)).rooms).isEqualTo(RITZ.rooms);
    }

    @Test
    void sideThatStillMissesThePut_keepsOnlyItsLaterChanges() {
        Document earlier = writers.update(start, NEW, old -> old.named("Savoy").with(null));
        Document merged = change(Writers.merge(earlier, put(start, RITZ)), hotel -> hotel.tags.add("y"));
        Document later = change(earlier, hotel -> hotel.tags.remove("x"));

        assertMerge(new Hotel("Ritz", ANN, RITZ.rooms, RITZ.stock, TASKS, Set.of("y")), merged, later);
    }

    @Test
    void put_doesNotRestoreAnElementThatWasMergedIntoItsRecordAfterwards() {
        Document added = change(start, hotel -> hotel.tags.add("y"));
        Document removed = change(added, hotel -> hotel.tags.remove("y"));
        Document merged = change(Writers.merge(added, put(start, RITZ)), hotel -> hotel.tags.add("z"));

        assertThat(read(Writers.merge(merged, removed)).tags).containsOnly("x", "z");
    }

    @Test
    void sumThatALaterPutLeavesAt0_is0() {
        Document empty = writers.update(start, NEW, old -> old.with(null));
        Document withBen = writers.update(empty, NEW, old -> old.with(BEN));
        Document earlier = put(withBen, RITZ.with(new Room("Ben", "", Set.of(), 9)));

        assertMerge(RITZ.with(BEN), earlier, put(withBen, RITZ.with(BEN)));
    }

    @Test
    void latestOfThreePuts_decides() {
        Document edited = writers.update(start, NEW, old -> old.named("Savoy"));
        Document first = put(start, RITZ.with(new Room("Ann", "late", ANN.keys, 9)));
        Document second = put(start, RITZ.with(null));

        assertMerge(RITZ.named("Savoy"), first, second, put(edited, RITZ.named("Savoy")));
    }

    @Test
    void laterOfTwoPutsThatCreateTheRecord_decides() {
        Document earlier = put(Document.EMPTY, NEW.named("Ritz"));

        assertMerge(NEW.with(BEN), earlier, put(Document.EMPTY, NEW.with(BEN)));
    }

    @Test
    void removalThatHasSeenOnlyThePut_leavesAConcurrentlyCreatedRecordWhole() {
        Document empty = writers.update(Document.EMPTY, NEW, old -> old.named("Ritz"));
        Document withAnn = change(empty, hotel -> hotel.rooms.put("1", ANN));
        Document withBen = change(empty, hotel -> hotel.rooms.put("1", BEN));
        Document put = put(withAnn, read(withAnn));
        Document merged = change(Writers.merge(put, withBen), hotel -> hotel.tags.add("y"));

        assertThat(read(merged).rooms).containsEntry("1", ANN);
        assertThat(read(Writers.merge(merged, change(put, hotel -> hotel.rooms.clear()))).rooms)
                .containsEntry("1", BEN);
    }

    @Test
    void nestedRecordThatIsCreatedAgain_inheritsNoEdit() {
        Document removed = change(writers.update(start, NEW, old -> old.with(null)), hotel -> {
            hotel.rooms.clear();
            hotel.tasks.removeLast();
        });
        Document created = change(writers.update(removed, NEW, old -> old.with(BEN)), hotel -> {
            hotel.rooms.put("1", BEN);
            hotel.tasks.add(new Task("c", ""));
        });
        Document edited = change(writers.update(start, NEW, old -> old.with(EDITED)), hotel -> {
            hotel.rooms.put("1", EDITED);
            hotel.tasks.set(2, new Task("c", "edited"));
        });

        assertMerge(read(created), created, edited);
    }

    @Test
    void editOfARecordInAMap_survivesAdditionsAndRemovalsBesideIt() {
        Document other = change(change(start, hotel -> hotel.rooms.put("2", BEN)), hotel -> hotel.rooms.remove("2"));
        Document edited = change(start, hotel -> hotel.rooms.put("1", EDITED));

        assertMerge(read(edited), other, edited);
    }

    @Test
    void recordThatIsCreatedBesideADelete_inheritsNoEdit() {
        Document created = put(Document.EMPTY, NEW.named("Savoy"));
        Document edited = change(start, hotel -> hotel.tags.add("y"));

        assertMerge(NEW.named("Savoy"), created, edited, writers.stamp(start.clear()));
    }

    @Test
    void putAfterADeleteAndANewRecord_decides_andKeepsItsLaterEdits() {
        Document created = writers.update(writers.stamp(start.clear()), NEW, none -> none.named("Savoy"));
        Document put = put(start, RITZ);
        assertMerge(RITZ, created, put);

        Document merged = change(Writers.merge(created, put), hotel -> hotel.tags.add("y"));
        assertThat(read(Writers.merge(merged, change(put, hotel -> hotel.tags.add("z")))).tags)
                .containsOnly("x", "y", "z");
    }

    private Document change(Document stored, Consumer<Hotel> change) {
        return writers.change(stored, NEW, change);
    }

    private Document put(Document stored, Hotel hotel) {
        return writers.put(stored, NEW, hotel);
    }

    private Hotel read(Document stored) {
        return writers.read(stored, NEW);
    }

    private void assertMerge(Hotel expected, Document... siblings) {
        Document first = Writers.merge(siblings);
        assertThat(read(first)).isEqualTo(expected);
        List<Document> order = new ArrayList<>(List.of(siblings));
        for (int i = 0; i < 2 * siblings.length; i++) {
            Collections.swap(order, i % siblings.length, (i + 1) % siblings.length);
            assertThat(Writers.merge(order.toArray(Document[]::new))).isEqualTo(first);
        }
    }
}

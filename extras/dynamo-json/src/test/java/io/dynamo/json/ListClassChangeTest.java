package io.dynamo.json;

import static io.dynamo.json.Writers.merge;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.dynamo.api.document.Document;
import io.dynamo.json.internal.jackson.Jackson;
import io.dynamo.json.internal.mapping.MappingAccess;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs every pair of ways to declare a list side by side. */
class ListClassChangeTest {
    record Plain(String id, String code, int votes) {}

    record Keyed(@Id String id, String code, @Sum int votes) {}

    record Coded(String id, @Id String code, @Sum int votes) {}

    record ByValue(List<Plain> all) {}

    record ById(List<Keyed> all) {}

    record ByCode(List<Coded> all) {}

    record AsSet(Set<Plain> all) {}

    record AsWhole(@Whole List<Plain> all) {}

    record AsArray(Plain[] all) {}

    @Whole
    record WholeRecord(List<Plain> all) {}

    private static final ByValue BY_VALUE = new ByValue(List.of());
    private static final ById BY_ID = new ById(List.of());
    private static final AsSet SET = new AsSet(Set.of());
    private static final AsWhole WHOLE = new AsWhole(List.of());
    private static final List<Record> LISTS = List.of(BY_VALUE, BY_ID, new ByCode(List.of()));
    private static final List<Record> FORMS = Stream.concat(
                    LISTS.stream(), Stream.of(SET, WHOLE, new AsArray(new Plain[0]), new WholeRecord(List.of())))
            .toList();

    private final Writers writers = new Writers();

    static Stream<Arguments> pairs() {
        return LISTS.stream().flatMap(list -> FORMS.stream().map(other -> Arguments.of(list, other)));
    }

    @ParameterizedTest
    @MethodSource("pairs")
    void storedList_isReadAndEmptiedByAnyClass_butChangedOnlyInItsForm(Record list, Record other) {
        Document stored = add(Document.EMPTY, list, "b", "a");

        assertHas(stored, "a", "b");
        assertThat(change(stored, other, all -> {})).isEqualTo(stored);
        assertHas(add(change(stored, other, List::clear), other, "x"), "x");
        if (isSameForm(list, other)) {
            assertHas(merge(add(stored, other, "x"), change(stored, list, all -> all.remove(plain("a")))), "b", "x");
            assertHas(merge(add(stored, list, "x"), change(stored, other, all -> all.remove(plain("a")))), "b", "x");
        } else {
            assertThatIllegalStateException()
                    .isThrownBy(() -> add(stored, other, "x"))
                    .withMessageStartingWith("/all is stored as a list with");
            assertThatIllegalStateException()
                    .isThrownBy(() -> writers.put(stored, other, as(other, List.of(plain("x")))));
        }
    }

    @ParameterizedTest
    @MethodSource("pairs")
    @Tag("deep")
    void twoClasses_thatFillAnEmptyList_keepEachElementOnce(Record list, Record other) {
        for (Document empty : List.of(Document.EMPTY, add(Document.EMPTY, list), add(Document.EMPTY, other))) {
            Document earlier = add(empty, other, "x");
            Document own = add(empty, list, "y");
            for (Document merged : List.of(merge(earlier, own), merge(own, add(empty, other, "x")))) {
                assertHas(merged, "x", "y");
                assertHas(add(merged, owner(merged), "z"), "x", "y", "z");
                assertThat(owner(merged)).isIn(list, other);
            }
            Document equal = merge(
                    writers.put(empty, list, as(list, List.of(plain("y")))),
                    writers.put(empty, other, as(other, List.of(plain("y"), plain("x")))));
            assertThat(read(equal, other)).extracting(Plain::id).containsExactlyInAnyOrder("x", "y");
            assertHas(change(equal, owner(equal), all -> all.removeIf(each -> each.id.equals("y"))), "x");
        }
    }

    @ParameterizedTest
    @MethodSource("pairs")
    void otherStoredForm_isEmptiedByAList_butNotChanged(Record list, Record other) {
        Document stored = add(Document.EMPTY, other, "a", "b");

        assertHas(add(change(stored, list, List::clear), list, "x"), "x");
        if (isSameForm(list, other)) {
            assertHas(merge(add(stored, other, "x"), change(stored, list, all -> all.remove(plain("a")))), "b", "x");
            assertHas(merge(add(stored, list, "x"), change(stored, other, all -> all.remove(plain("a")))), "b", "x");
        } else {
            assertThatIllegalStateException()
                    .isThrownBy(() -> add(stored, list, "x"))
                    .withMessageStartingWith("/all is stored as ");
        }
    }

    /** An array is undeclared if it was a field of an element that has been converted to another form. */
    @Test
    void conversions_ofAnUndeclaredArray_keepEveryInsert_andDoubleNoSum() {
        String array = MappingAccess.undeclaredText(Jackson.MAPPER.valueToTree(List.of(plain("a"), plain("b"))));
        Document stored = writers.stamp(Document.EMPTY.set("/all", array));
        for (Record list : LISTS) {
            Document merged = merge(add(stored, WHOLE, "x"), merge(add(stored, list, "y"), add(stored, list, "z")));
            assertHas(merged, "a", "b", "x", "y", "z");
            assertHas(change(merged, list, all -> all.remove(plain("a"))), "b", "x", "y", "z");
        }
        Document voted = writers.race(
                stored, BY_ID, r -> r.all.set(0, new Keyed("a", "new", 6)), r -> r.all.set(0, new Keyed("a", "a", 6)));
        assertThat(read(voted, BY_ID)).containsExactly(new Plain("a", "new", 7), plain("b"));
    }

    @Test
    void formerSet_thatConcurrentRemovalsHaveEmptied_isEmpty() {
        Document set = add(Document.EMPTY, SET, "a", "b");

        assertHas(writers.race(set, BY_VALUE, r -> r.all.remove(0), r -> r.all.remove(1)));
    }

    @Test
    void wholeAroundAList_isNeitherRemovedNorAdded() {
        record Older(@Whole ByValue part, String name) {}
        record Newer(ById part) {}
        Older older = new Older(BY_VALUE, "");
        Consumer<Newer> vote = r -> r.part.all.set(0, new Keyed("a", "a", 6));
        Document whole = writers.change(Document.EMPTY, older, r -> r.part.all.add(plain("a")));
        assertThatIllegalStateException()
                .isThrownBy(() -> writers.change(whole, new Newer(BY_ID), vote))
                .withMessageStartingWith("/part/... is stored as one value");
        Document list = writers.change(Document.EMPTY, new Newer(BY_ID), r -> r.part.all.add(new Keyed("a", "a", 5)));
        Document merged = writers.race(list, new Newer(BY_ID), vote, vote);

        Document renamed = writers.update(merged, older, r -> new Older(r.part, "x"));
        assertThat(writers.read(renamed, older).part.all).containsExactly(new Plain("a", "a", 7));
        assertThatIllegalStateException()
                .isThrownBy(() -> writers.change(merged, older, r -> r.part.all.add(plain("b"))))
                .withMessageStartingWith("/part/... is stored as a list with @Id on 'id'");
    }

    @Test
    void storedElements_withoutADistinctId_areKept_andBlockNothing() {
        List<Plain> odd = Arrays.asList(plain("a"), new Plain("a", "twin", 1), plain(null), null);
        Document merged =
                merge(change(Document.EMPTY, BY_VALUE, all -> all.addAll(odd)), add(Document.EMPTY, BY_ID, "b"));

        assertThat(read(add(merged, BY_ID, "c"), BY_ID)).containsSequence(odd).hasSize(6);
    }

    @Test
    void olderClass_keepsUnknownFields_andAnIdOfAnotherType() {
        record Numbered(@Id int id, @Sum int votes) {}
        record Older(List<Numbered> all) {}
        Document stored = add(Document.EMPTY, BY_ID, "7");
        Consumer<Older> vote = r -> r.all.set(0, new Numbered(7, 6));

        assertThat(read(writers.race(stored, new Older(List.of()), vote, vote), BY_ID))
                .containsExactly(new Plain("7", "7", 7));
    }

    @Test
    @Tag("deep")
    void randomHistories_ofAllClasses_stayReadableAndWriteable() {
        for (int seed = 0; seed < 15; seed++) {
            Random random = new Random(seed);
            List<Document> history = new ArrayList<>(List.of(Document.EMPTY));
            for (int step = 0; step < 20; step++) {
                Document stored =
                        merge(history.get(random.nextInt(history.size())), history.get(random.nextInt(history.size())));
                boolean isFixed = !read(stored, WHOLE).isEmpty();
                Record form = isFixed ? owner(stored) : FORMS.get(random.nextInt(FORMS.size()));
                List<Plain> wanted = read(stored, form);
                wanted.removeIf(each -> random.nextInt(4) == 0);
                wanted.add(plain("e" + step));
                Collections.shuffle(wanted, random);
                Document changed = writers.put(stored, form, as(form, wanted));

                assertThat(read(changed, form)).as("seed " + seed).containsExactlyInAnyOrderElementsOf(wanted);
                history.add(random.nextInt(8) == 0 ? writers.stamp(stored.clear()) : changed);
            }
        }
    }

    private static boolean isSameForm(Record list, Record other) {
        return other.equals(list) || (list.equals(BY_VALUE) && other.equals(SET));
    }

    private static Record owner(Document stored) {
        if (!MappingAccess.isList(stored, "/all")) {
            return MappingAccess.isSet(stored, "/all") ? SET : WHOLE;
        }
        return LISTS.get(Arrays.asList(null, "id", "code").indexOf(MappingAccess.idOfList(stored, "/all")));
    }

    private void assertHas(Document stored, String... ids) {
        List<Plain> expected = Stream.of(ids).map(ListClassChangeTest::plain).toList();
        FORMS.forEach(form -> assertThat(read(stored, form))
                .as("%s reads %s", form, stored)
                .containsExactlyInAnyOrderElementsOf(expected));
    }

    private static Plain plain(String id) {
        return new Plain(id, id, 5);
    }

    private Document add(Document stored, Record form, String... ids) {
        return change(stored, form, all -> Stream.of(ids).forEach(id -> all.add(plain(id))));
    }

    private Document change(Document stored, Record form, Consumer<List<Plain>> change) {
        List<Plain> all = read(stored, form);
        change.accept(all);
        return writers.update(stored, form, old -> as(form, all));
    }

    private List<Plain> read(Document stored, Record form) {
        return Jackson.MAPPER.convertValue(writers.read(stored, form), ByValue.class).all;
    }

    private static Record as(Record form, List<Plain> all) {
        return Jackson.MAPPER.convertValue(new ByValue(all), form.getClass());
    }
}

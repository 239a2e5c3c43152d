package io.dynamo.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.dynamo.api.ValueException;
import io.dynamo.api.WriteId;
import io.dynamo.api.document.Document;
import io.dynamo.json.internal.mapping.RecordMapper;
import java.time.DayOfWeek;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Checks that a field which a newer class adds has the same value wherever its record is nested. */
class AddedFieldTest {
    record OldLine(String item, List<String> storedNull) {}

    record Line(
            String item,
            List<String> storedNull,
            @StoredAs("remarks") List<String> notes,
            Set<String> tags,
            Map<String, Long> taxes,
            EnumSet<DayOfWeek> days,
            EnumMap<DayOfWeek, Long> hours,
            byte[] image,
            String[] links,
            Optional<List<String>> options,
            OptionalInt rank,
            long count,
            String text) {}

    private static final Line LINE = new Line(
            "tea",
            null,
            List.of(),
            Set.of(),
            Map.of(),
            EnumSet.noneOf(DayOfWeek.class),
            new EnumMap<>(DayOfWeek.class),
            new byte[0],
            new String[0],
            Optional.empty(),
            OptionalInt.empty(),
            0,
            null);

    static class Bean<T> {
        public T content;
    }

    record Places<T>(
            T field,
            Map<String, T> map,
            List<T> list,
            Set<T> set,
            Optional<T> optional,
            T[] array,
            @Whole T whole,
            @Whole Bean<T> bean,
            Map<String, List<Map<String, Set<Optional<T>>>>> deep) {

        static <T> Places<T> of(T[] array) {
            T line = array[0];
            Bean<T> bean = new Bean<>();
            bean.content = line;
            return new Places<>(
                    line,
                    Map.of("a", line),
                    List.of(line),
                    Set.of(line),
                    Optional.of(line),
                    array,
                    line,
                    bean,
                    Map.of("a", List.of(Map.of("b", Set.of(Optional.of(line))))));
        }
    }

    sealed interface OldPayment {}

    @JsonTypeName("Card")
    record OldCard(String digits) implements OldPayment {}

    sealed interface Payment {}

    record Card(String digits, List<String> holders) implements Payment {}

    record OldOrder(Places<OldLine> lines, @Whole OldPayment payment) {}

    record Order(Places<Line> lines, @Whole Payment payment) {}

    private final RecordMapper<Order> newer = Writers.mapperOf(new Order(null, null));
    private final Document stored = Writers.mapperOf(new OldOrder(null, null))
            .update("k", old -> new OldOrder(Places.of(new OldLine[] {new OldLine("tea", null)}), new OldCard("1")))
            .apply(Document.EMPTY)
            .stamp(new WriteId(1, 1));

    @Test
    void addedField_whereverItsRecordIsNested_isEmpty() {
        assertThat(newer.read("k", stored))
                .usingRecursiveComparison()
                .isEqualTo(new Order(Places.of(new Line[] {LINE}), new Card("1", List.of())));
    }

    @Test
    void addedField_ofANestedRecord_ignoresTheInitialRecord() {
        record OldHome(String city) {}
        record Home(String city, int floor) {}
        record Older(
                OldHome main,
                Optional<OldHome> second,
                @Whole List<OldHome> past) {}
        record Newer(Home main, Optional<Home> second, List<Home> past, Home added) {}
        OldHome old = new OldHome("Rome");
        Document document = Writers.mapperOf(new Older(old, Optional.of(old), List.of(old)))
                .update("k", same -> same)
                .apply(Document.EMPTY);
        Home initial = new Home("", 7);
        Home rome = new Home("Rome", 0);

        assertThat(Writers.mapperOf(new Newer(initial, Optional.of(initial), List.of(), initial))
                        .read("k", document))
                .isEqualTo(new Newer(rome, Optional.of(rome), List.of(rome), initial));
    }

    @Test
    void addedField_thatMustNotBeNull_isNamedAsTheCause() {
        record Strict(String item, List<String> notes, String language) {
            Strict {
                Objects.requireNonNull(language);
            }
        }
        record InField(Strict field) {}
        record InList(List<Strict> list) {}
        record InSet(Set<Strict> set) {}
        record InWhole(@Whole Strict whole) {}
        record A(InField lines) {}
        record B(InList lines) {}
        record C(InSet lines) {}
        record D(InWhole lines) {}

        for (Record initial : List.of(new A(null), new B(null), new C(null), new D(null))) {
            assertThatThrownBy(() -> Writers.mapperOf(initial).read("k", stored))
                    .isInstanceOf(ValueException.class)
                    .hasMessageContainingAll("Strict", "lacks [language]", "intact", "nullable")
                    .hasMessageNotContainingAny("concurrent", "put", "delete", "@Whole", "tea");
        }
    }

    @Test
    void addedField_whenTheConstructorFailsAnotherCheck_isNamedBesideAMerge() {
        record Strict(String item, int quantity) {
            Strict {
                if (quantity < 1) {
                    throw new IllegalArgumentException();
                }
            }
        }
        record Lines(Strict field) {}
        record Newer(Lines lines) {}

        assertThatThrownBy(() -> Writers.mapperOf(new Newer(null)).read("k", stored))
                .hasMessageContainingAll("lacks [quantity]", "intact", "concurrent changes");
    }

    @Test
    void addedCollection_changedInPlace_isStored() {
        Document changed = newer.update("k", order -> {
                    order.lines.list.get(0).notes.add("hot");
                    order.lines.set.iterator().next().notes.add("iced");
                    return order;
                })
                .apply(stored);

        Places<Line> lines = newer.read("k", changed).lines;
        assertThat(lines.list).extracting(Line::notes).containsExactly(List.of("hot"));
        assertThat(lines.set).extracting(Line::notes).containsExactly(List.of("iced"));
    }
}

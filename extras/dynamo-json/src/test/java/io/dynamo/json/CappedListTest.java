package io.dynamo.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.document.Document;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that equal additions to a capped list all count, and that equal moves still count once. */
class CappedListTest {
    record Event(String user, DayOfWeek day) {}

    record Log(List<String> texts, List<Integer> numbers, List<DayOfWeek> days, List<Event> events) {}

    record Point(int x, int y) {}

    record Route(@Id int id, List<Point> stops) {}

    record Plan(
            List<UUID> ids,
            List<Long> numbers,
            List<Point> points,
            List<List<Integer>> rows,
            Map<DayOfWeek, Optional<List<LocalDate>>> dates,
            List<Route> routes) {
        static final Plan NEW = new Plan(List.of(), List.of(), List.of(), List.of(), Map.of(), List.of());

        static Plan sample() {
            return new Plan(
                    three(i -> new UUID(0, i)),
                    three(i -> 1_000L * i),
                    three(i -> new Point(i, i)),
                    three(List::of),
                    Map.of(DayOfWeek.MONDAY, Optional.of(three(LocalDate::ofEpochDay))),
                    List.of(new Route(1, three(i -> new Point(i, 0)))));
        }

        List<List<?>> lists() {
            return List.of(
                    ids, numbers, points, rows, dates.get(DayOfWeek.MONDAY).orElseThrow(), routes.get(0).stops);
        }

        private static <T> List<T> three(IntFunction<T> element) {
            return new ArrayList<>(IntStream.of(1, 2, 3).mapToObj(element).toList());
        }
    }

    private static final Log NEW = new Log(List.of(), List.of(), List.of(), List.of());
    private static final List<String> TEXTS = List.of("login", "search", "order");

    private final Writers writers = new Writers();
    private final Document start = writers.change(Document.EMPTY, NEW, log -> {
        log.texts.addAll(TEXTS);
        log.numbers.addAll(List.of(6, 1, 2));
        log.days.addAll(List.of(DayOfWeek.MONDAY, DayOfWeek.FRIDAY));
        log.events.addAll(List.of(new Event("bob", DayOfWeek.MONDAY), new Event("ann", DayOfWeek.MONDAY)));
    });

    @Test
    void appends_thatEqualTheDroppedElement_bothStay() {
        Log merged = twice(start, log -> {
            append(log.texts, "login");
            append(log.numbers, 6);
            append(log.days, DayOfWeek.MONDAY);
            append(log.events, new Event("bob", DayOfWeek.MONDAY));
        });
        assertThat(merged.texts).containsExactly("search", "order", "login", "login");
        assertThat(merged.numbers).containsExactly(1, 2, 6, 6);
        assertThat(merged.days).containsExactly(DayOfWeek.FRIDAY, DayOfWeek.MONDAY, DayOfWeek.MONDAY);
        assertThat(merged.events).extracting(Event::user).containsExactly("ann", "bob", "bob");
    }

    @Test
    void prepends_thatEqualTheDroppedElement_bothStay() {
        Log merged = twice(start, log -> {
            log.texts.add(0, "order");
            log.texts.remove(3);
        });
        assertThat(merged.texts).containsExactly("order", "order", "login", "search");
    }

    @Test
    void appends_toACopyOfTheList_bothStay() {
        UnaryOperator<Log> change =
                log -> new Log(List.of(log.texts.get(1), log.texts.get(2), "login"), log.numbers, log.days, log.events);
        Document merged = Writers.merge(writers.update(start, NEW, change), writers.update(start, NEW, change));
        assertThat(writers.read(merged, NEW).texts).endsWith("order", "login", "login");
    }

    @Test
    void appends_toEveryShortList_endAsInASerialOrder() {
        IntFunction<String> letter = digit -> String.valueOf((char) ('a' + digit % 3));
        for (int code = 0; code < 729; code++) {
            int digits = code;
            List<String> all = IntStream.of(1, 3, 9, 27, 81, 243)
                    .mapToObj(unit -> letter.apply(digits / unit))
                    .toList();
            Document full = writers.change(Document.EMPTY, NEW, log -> log.texts.addAll(all.subList(0, 4)));
            List<String> merged = writers.read(
                            writers.race(
                                    full,
                                    NEW,
                                    log -> append(log.texts, all.get(4)),
                                    log -> append(log.texts, all.get(5))),
                            NEW)
                    .texts;
            List<String> swapped = List.of(all.get(2), all.get(3), all.get(5), all.get(4));
            assertThat(merged.subList(merged.size() - 4, merged.size()))
                    .as("%s", all)
                    .isIn(all.subList(2, 6), swapped);
        }
    }

    @Test
    void equalRotationsAndReversals_countOnce() {
        Log merged = twice(start, log -> {
            log.texts.add(log.texts.remove(0));
            Collections.reverse(log.numbers);
            Collections.swap(log.events, 0, 1);
        });
        assertThat(merged.texts).containsExactly("search", "order", "login");
        assertThat(merged.numbers).containsExactly(2, 1, 6);
        assertThat(merged.events).extracting(Event::user).containsExactly("ann", "bob");
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 1})
    void equalRotations_ofObjectsWithoutStrings_countOnce(int distance) {
        Consumer<Plan> rotate = plan -> plan.lists().forEach(list -> Collections.rotate(list, distance));
        Document stored = writers.update(Document.EMPTY, Plan.NEW, none -> Plan.sample());
        Plan once = Plan.sample();
        rotate.accept(once);

        assertThat(writers.read(writers.race(stored, Plan.NEW, rotate, rotate), Plan.NEW))
                .isEqualTo(once);
    }

    @Test
    void appends_ofNewObjectsWithoutStrings_bothStay() {
        Consumer<Plan> append = plan -> {
            append(plan.ids, new UUID(0, 1));
            append(plan.points, new Point(1, 1));
        };
        Document stored = writers.update(Document.EMPTY, Plan.NEW, none -> Plan.sample());
        Plan merged = writers.read(writers.race(stored, Plan.NEW, append, append), Plan.NEW);

        assertThat(merged.ids).extracting(UUID::getLeastSignificantBits).containsExactly(2L, 3L, 1L, 1L);
        assertThat(merged.points).extracting(Point::x).containsExactly(2, 3, 1, 1);
    }

    /** Both functions get the same objects and return the same objects, but their serial orders differ. */
    @Test
    void rotationOfConstants_cannotBeToldFromAnAppend() {
        Log rotated = twice(start, log -> log.numbers.add(log.numbers.removeFirst()));
        Log appended = twice(start, log -> append(log.numbers, 6));

        assertThat(rotated.numbers).isEqualTo(appended.numbers).containsExactly(1, 2, 6, 6);
    }

    @Test
    void equalPuts_countOnce() {
        List<String> rotated = new ArrayList<>(TEXTS);
        Collections.rotate(rotated, -1);
        Log log = new Log(rotated, List.of(1, 2, 6), List.of(), List.of());
        Document merged = Writers.merge(writers.put(start, NEW, log), writers.put(start, NEW, log));
        assertThat(writers.read(merged, NEW)).isEqualTo(log);
    }

    private Log twice(Document stored, Consumer<Log> change) {
        return writers.read(writers.race(stored, NEW, change, change), NEW);
    }

    private static <T> void append(List<T> full, T element) {
        full.add(element);
        full.remove(0);
    }
}

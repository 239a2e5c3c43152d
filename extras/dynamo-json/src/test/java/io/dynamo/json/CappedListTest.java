package io.dynamo.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.document.Document;
import java.time.DayOfWeek;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Checks that equal additions to a capped list all count, and that equal moves still count once. */
class CappedListTest {
    record Event(String user, DayOfWeek day) {}

    record Log(List<String> texts, List<Integer> numbers, List<DayOfWeek> days, List<Event> events) {}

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

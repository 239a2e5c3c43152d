package io.dynamo.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.dynamo.api.ValueException;
import io.dynamo.api.document.Document;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that a sum beyond its declared type is never shown as another number, and can be replaced. */
class SumOverflowTest {
    record Plain(@Sum int used, @Sum Integer boxed) {}

    record Nested(Plain used) {}

    record InMap(@Sum Map<String, Map<String, Integer>> used) {}

    record Item(@Id String id, @Sum int count) {}

    record InList(List<Item> used) {}

    record Wide(@Sum long used) {}

    private final Writers writers = new Writers();

    static Stream<Arguments> shapes() {
        return Stream.of(1, -1)
                .flatMap(sign -> Stream.of(
                        shape(sign, new Plain(0, 0), n -> new Plain(n, n)),
                        shape(sign, new Nested(new Plain(0, 0)), n -> new Nested(new Plain(0, n))),
                        shape(sign, new InMap(Map.of()), n -> new InMap(Map.of("secret", Map.of("b", n)))),
                        shape(sign, new InList(List.of()), n -> new InList(List.of(new Item("secret", n))))));
    }

    private static Arguments shape(int sign, Record initial, IntFunction<Record> with) {
        return arguments(sign, initial, with);
    }

    @ParameterizedTest
    @MethodSource("shapes")
    void overflowedInt_failsReadsAndUpdates_untilAPutReplacesIt(int sign, Record initial, IntFunction<Record> with) {
        Document start = writers.update(Document.EMPTY, initial, old -> with.apply(1));
        Record large = with.apply(sign * 1_500_000_000);
        Document merged = Writers.merge(
                writers.update(start, initial, old -> large), writers.update(start, initial, old -> large));

        for (Runnable call :
                List.<Runnable>of(() -> writers.read(merged, initial), () -> writers.update(merged, initial, r -> r))) {
            assertThatExceptionOfType(ValueException.class)
                    .isThrownBy(call::run)
                    .withMessageContainingAll(
                            "overflows an int", initial instanceof Plain ? "/boxed" : "/used", "declare it long")
                    .withMessageNotContaining("secret");
        }
        for (Record put :
                List.of(initial, with.apply(5), with.apply(Integer.MAX_VALUE), with.apply(Integer.MIN_VALUE))) {
            assertThat(writers.read(writers.put(merged, initial, put), initial)).isEqualTo(put);
        }
    }

    @Test
    void overflowedLong_failsReads_untilAPutReplacesIt() {
        Document stored = writers.stamp(Document.EMPTY.set("/used", "5").add("/used", Long.MAX_VALUE));

        assertThatExceptionOfType(ValueException.class)
                .isThrownBy(() -> writers.read(stored, new Wide(0)))
                .withMessageContaining("/used overflows a long");
        assertThat(writers.read(writers.put(stored, new Wide(0), new Wide(1)), new Wide(0)))
                .isEqualTo(new Wide(1));
    }
}

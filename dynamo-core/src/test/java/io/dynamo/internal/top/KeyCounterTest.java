package io.dynamo.internal.top;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.internal.top.KeyCounts.Count;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class KeyCounterTest {

    @Test
    void fewKeys_areCountedExactly_inTheGivenStoresOnly() {
        KeyCounter counter = new KeyCounter(Set.of("carts", "likes"));
        counter.count("carts", "k", 1, 0);
        counter.count("likes", "k", 0, 5);
        counter.count("likes", "k", 1, 0);
        counter.count("wages", "k", 9, 9);

        List<Count> keys = List.of(
                new Count(new KeyCounts.Key("likes", "k", 0), 1, 5),
                new Count(new KeyCounts.Key("carts", "k", 0), 1, 0));
        assertThat(counter.counts()).isEqualTo(new KeyCounts(keys, 7, 0));
    }

    @Test
    void manyKeys_onThreeMembers_stayWithinTheTableAndTheReportedBound() {
        List<KeyCounter> members =
                List.of(new KeyCounter(Set.of()), new KeyCounter(Set.of()), new KeyCounter(Set.of()));
        Map<String, Long> missed = new HashMap<>();
        SplittableRandom random = new SplittableRandom(1);
        int calls = 300_000;
        for (int i = 0; i < calls; i++) {
            // A long tail, and a key that becomes busy only after the tables have filled.
            String key = i > calls * 0.9 && i % 2 == 0 ? "late" : "k" + (int) Math.pow(1e7, random.nextDouble());
            members.get(random.nextInt(3)).count("s", key, 1, 0);
            missed.merge(key, 1L, Long::sum);
        }

        List<KeyCounts> each = members.stream().map(KeyCounter::counts).toList();
        KeyCounts sum = KeyCounts.sum(each);

        assertThat(each).allMatch(counts -> counts.keys().size() <= KeyCounter.KEYS_MAX);
        assertThat(sum.total()).isEqualTo(calls);
        assertThat(sum.missedMax()).isBetween(1L, calls / 1_024L);
        assertThat(sum.keys().subList(0, 3))
                .extracting(count -> count.key().text())
                .containsExactly("late", "k1", "k2");
        sum.keys().forEach(count -> missed.merge(count.key().text(), -count.calls(), Long::sum));
        assertThat(missed.values()).allMatch(left -> left >= 0 && left <= sum.missedMax());
    }

    @Test
    void longKeys_areShortenedToWholeCharacters_andKeptApart() {
        String start = "x".repeat(KeyCounter.KEY_CHARS_MAX - 1);
        KeyCounter counter = new KeyCounter(Set.of());
        counter.count("s", start + "😀a", 2, 0);
        counter.count("s", start + "😀b", 1, 0);

        assertThat(counter.counts().keys())
                .allMatch(
                        count -> count.key().isShortened() && count.key().text().equals(start))
                .extracting(Count::reads)
                .containsExactly(2L, 1L);
    }
}

package io.dynamo.tests.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.BulkReadResult;
import io.dynamo.api.Context;
import io.dynamo.api.Entry;
import io.dynamo.api.Option;
import io.dynamo.api.ReadResult;
import io.dynamo.api.Store;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** The part of {@link StoreContract} that concerns many keys: scans and bulk calls. */
abstract class ScanContract extends StoreFixture {

    private static Stream<Map.Entry<String, String>> entries(List<String> keys) {
        return keys.stream().map(key -> Map.entry(key, "of " + key));
    }

    private static List<String> numbered(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> prefix + (1_000 + i)).toList();
    }

    @Test
    void scan_ofAGroup_isSortedOverSeveralPages_andContinuesAfterAKey() {
        Store<String> store = texts("orders");
        List<String> keys = numbered("{alice}", 300);
        assertThat(store.async().putAll(entries(keys)).toCompletableFuture().join())
                .isEqualTo(300L);
        store.putAll(entries(List.of("alice", "{alice2}1000", "{bob}1000")));

        assertThat(store.scan("{alice}")
                        .map(entry ->
                                Map.entry(entry.key(), entry.read().value().orElseThrow())))
                .containsExactlyElementsOf(entries(keys).toList());
        assertThat(store.scan("{alice}101").map(Entry::key)).isEqualTo(keys.subList(10, 20));
        assertThat(store.scan("{alice}", Option.after("{alice}1009")).map(Entry::key))
                .isEqualTo(keys.subList(10, 300));
        assertThat(store.async()
                        .scan("{alice}", 270, Option.after("{alice}1009+"))
                        .toCompletableFuture()
                        .join())
                .extracting(Entry::key)
                .isEqualTo(keys.subList(10, 280));
        assertThat(store.scan("{nobody}")).isEmpty();
    }

    @Test
    void scan_sortsByUtf8_notByJavasCharacters() {
        Store<String> store = texts("unicode");
        List<String> keys = List.of("{g}", "{g}z", "{g}\uffff", "{g}\ud83d\ude00");
        store.putAll(entries(keys));

        assertThat(store.scan("{g}").map(Entry::key)).isEqualTo(keys);
    }

    @Test
    void scan_withoutAWholeGroup_visitsEveryPartition_andContinuesAfterAKey() {
        Store<String> store = texts("everywhere");
        List<String> keys = List.of("{a}1", "{a}2", "{ab}1", "{a", "{a1", "{a2");
        store.putAll(entries(keys));
        store.put("a", "another prefix");

        List<String> found = store.scan("{a").map(Entry::key).toList();

        assertThat(found).containsExactlyInAnyOrderElementsOf(keys);
        assertThat(store.scan("{a", Option.after(found.get(2))).map(Entry::key)).isEqualTo(found.subList(3, 6));
    }

    @Test
    void scan_showsSiblingsAndExpiry_andItsContextsReplaceWhatWasSeen() {
        Store<String> store = texts("scanned");
        store.put("{g}both", "one", Context.none());
        store.put("{g}both", "two", Context.none());
        store.put("{g}expired", "v", Option.expiresAt(Instant.ofEpochSecond(1)));
        store.put("{g}expiring", "v", Option.expiresAfter(Duration.ofHours(1)));

        List<Entry<String>> found = store.scan("{g}").toList();
        assertThat(found).extracting(Entry::key).containsExactly("{g}both", "{g}expiring");
        assertThat(found.get(0).read().siblings()).containsExactlyInAnyOrder("one", "two");
        assertThat(found.get(1).read().expiresAt()).isPresent();

        store.put("{g}both", "unseen", Context.none());
        found.forEach(entry -> store.delete(entry.key(), entry.read().context()));
        assertThat(store.scan("{g}").map(entry -> entry.read().siblings())).containsExactly(List.of("unseen"));
    }

    @Test
    void putAll_runTwice_makesNoSiblings_andGetAllReadsInTheGivenOrder() {
        Store<String> store = texts("bulk");
        store.putAll(entries(List.of("c", "a", "b")));
        store.putAll(entries(List.of("c", "a", "b")));
        List<String> keys = List.of("c", "missing", "a", "c");

        for (BulkReadResult<String> read : List.of(
                store.getAll(keys),
                store.async().getAll(keys).toCompletableFuture().join())) {
            assertThat(read.failures()).isEmpty();
            assertThat(read.reads().keySet()).containsExactly("c", "missing", "a");
            assertThat(read.reads().values())
                    .extracting(ReadResult::siblings)
                    .containsExactly(List.of("of c"), List.of(), List.of("of a"));
        }
    }

    @Test
    void scansAndBulkCalls_refuseBadInput() {
        Store<String> store = texts("refusing");
        assertRefused("w", () -> store.scan("", Option.w(1)));
        assertRefused("after", () -> store.get("k", Option.after("k")));
        assertRefused("session", () -> store.getAll(List.of(), Option.session(Context.none())));
        assertRefused("trace", () -> store.putAll(Stream.empty(), Option.trace()));
        Map<String, ThrowingCallable> calls = Map.of(
                "after = {b}1; allowed: a key that begins with the prefix {a}",
                        () -> store.scan("{a}", Option.after("{b}1")),
                "after is empty", () -> store.scan("", Option.after("")),
                "an unpaired surrogate", () -> store.scan("\ud800"),
                "limits.key", () -> store.scan("x".repeat(40_000)).findAny(),
                "r = 6", () -> store.getAll(List.of("k"), Option.r(6)),
                "is empty", () -> store.putAll(entries(List.of(""))));
        calls.forEach((message, call) -> assertThatThrownBy(call)
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(message));
        assertThatThrownBy(() -> store.async().scan("", 0).toCompletableFuture().join())
                .hasRootCauseMessage("limit = 0; allowed: at least 1");
    }

    @Test
    void keys_coverTheWholeCluster() {
        Store<String> store = texts("listed");
        Set<String> written = new TreeSet<>();
        for (int i = 0; i < 300; i++) {
            store.put("k" + i, "v", Context.none());
            written.add("k" + i);
        }
        assertThat(store.keys()).containsExactlyInAnyOrderElementsOf(written);
        assertThat(store.async().keys().toCompletableFuture().join()).containsExactlyInAnyOrderElementsOf(written);
    }
}

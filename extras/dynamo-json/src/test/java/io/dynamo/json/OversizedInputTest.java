package io.dynamo.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.BulkWriteException;
import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LimitExceededException;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.document.Document;
import java.util.AbstractSet;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that every write path refuses a value above {@code limits.value}, even one that would fit into no heap. */
class OversizedInputTest {
    record Readings(List<Integer> list, Set<Integer> set) {}

    private static final Readings EMPTY = new Readings(List.of(), Set.of());
    private static final Readings ENDLESS_LIST = new Readings(Collections.nCopies(Integer.MAX_VALUE, 7), Set.of());
    private static final Readings ENDLESS_SET = new Readings(List.of(), numbers(Integer.MAX_VALUE));

    private final DynamoNode node = DynamoNode.open(
            DynamoConfig.empty().with("storage.engine", "memory").with("limits.value", "16KiB"));
    private final Records<Readings> records = Records.open(node, "records", EMPTY);

    @AfterEach
    void close() {
        node.close();
    }

    @Test
    void records_onEveryPath_areRefused() {
        // The JSON of the last two fits, but their stored form does not.
        for (Readings large : List.of(
                ENDLESS_LIST,
                ENDLESS_SET,
                new Readings(Collections.nCopies(8_000, 7), Set.of()),
                new Readings(List.of(), numbers(2_000)))) {
            assertRefused(() -> records.put("k", large));
            assertRefused(() -> records.update("k", old -> large));
            assertThatThrownBy(records.async().put("k", large).toCompletableFuture()::join)
                    .hasCauseInstanceOf(LimitExceededException.class);
            assertOnlyKeyFails(() -> records.putAll(Stream.of(Map.entry("k", large), Map.entry("small", EMPTY))));
        }
        assertThat(records.scan("").map(Map.Entry::getKey)).containsExactly("small");
    }

    @Test
    void jsonCodec_onEveryPath_isRefused() {
        Store<Readings> store = node.store("json", Json.codec(Readings.class), Reconciler.lastWriteWins());
        for (Readings large : List.of(ENDLESS_LIST, ENDLESS_SET)) {
            assertRefused(() -> store.put("k", large));
            assertRefused(() -> store.update("k", old -> Optional.of(large)));
            assertThatThrownBy(store.async().put("k", large).toCompletableFuture()::join)
                    .hasCauseInstanceOf(LimitExceededException.class);
            assertOnlyKeyFails(() -> store.putAll(Stream.of(Map.entry("k", large), Map.entry("small", EMPTY))));
        }
        assertThat(store.keys()).containsExactly("small");
    }

    @Test
    void valueOfExactlyTheLimit_isStored() {
        Store<String> json = node.store("json", Json.codec(String.class), Reconciler.lastWriteWins());
        Store<String> text = node.store("text", Codec.utf8(), Reconciler.lastWriteWins());

        json.put("k", "x".repeat(16_382));
        text.put("k", "x".repeat(16_384));

        assertRefused(() -> json.put("k", "x".repeat(16_383)));
        assertRefused(() -> text.put("k", "x".repeat(16_385)));
    }

    @Test
    void document_isRefusedBeforeItIsEncoded() {
        Store<Document> store = node.store("documents", Document.CODEC, Document.RECONCILER);
        String megabyte = "x".repeat(1 << 20);
        Document large = IntStream.range(0, 10)
                .boxed()
                .reduce(Document.EMPTY, (document, i) -> document.set("/" + i, megabyte), (a, b) -> b);

        assertThatThrownBy(() -> store.update("k", old -> Optional.of(large)))
                .isInstanceOf(LimitExceededException.class)
                .hasMessage("the document is too large to store; limits.value is 16384 bytes");
    }

    private static void assertRefused(ThrowingCallable write) {
        assertThatThrownBy(write)
                .isInstanceOf(LimitExceededException.class)
                .hasMessageContaining("limits.value is 16384");
    }

    private static void assertOnlyKeyFails(ThrowingCallable putAll) {
        assertThatThrownBy(putAll)
                .isInstanceOfSatisfying(
                        BulkWriteException.class, e -> assertThat(e.failures()).containsOnlyKeys("k"))
                .hasRootCauseInstanceOf(LimitExceededException.class);
    }

    private static Set<Integer> numbers(int count) {
        return new AbstractSet<>() {
            @Override
            public Iterator<Integer> iterator() {
                return IntStream.range(0, count).iterator();
            }

            @Override
            public int size() {
                return count;
            }
        };
    }
}

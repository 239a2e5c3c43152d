package io.dynamo.tests.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Reconciler;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.Store;
import io.dynamo.api.WriteId;
import io.dynamo.api.admin.StoreMode;
import io.dynamo.api.document.Document;
import io.dynamo.core.embedded.EmbeddedNode;
import io.dynamo.spi.internal.ByteStore;
import io.dynamo.spi.internal.ByteStore.Attempt;
import io.dynamo.spi.internal.ByteStore.Siblings;
import io.dynamo.spi.internal.ByteStore.Write;
import io.dynamo.testkit.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests that nodes pass the tombstone metadata of deleted documents on, and that readers apply it once (ADR 0045). */
class TombstoneMetadataTest {
    private static final Duration LIMIT = Duration.ofSeconds(1);
    private static final int LARGE_BYTES = 10_000;

    private final SimulatedCluster cluster = SimulatedCluster.start(
            1,
            1,
            DynamoConfig.empty()
                    .with("cluster.partitions", 4)
                    .with("limits.value", "16KiB")
                    .with("limits.siblings-bytes", "32KiB"));
    private final DynamoNode node = cluster.open("a");
    private final Store<byte[]> bytes = node.store("shop", Codec.bytes(), Reconciler.siblings());
    private final Store<Document> documents = node.store("shop", Document.CODEC, Document.RECONCILER);

    @Test
    void read_ofManySiblingsAndLargeTombstoneMetadata_isNoLargerThanWhatIsStored() {
        delete(emptySiblings(20).get(0), large(0));

        assertThat(bytes.get("k").siblings().stream()
                        .mapToInt(value -> value.length)
                        .sum())
                .isLessThan(2 * LARGE_BYTES);
        Siblings served = cluster.await(served().get("k", RequestOptions.NONE, LIMIT.toNanos()), LIMIT);
        assertThat(served.values())
                .hasSize(19)
                .allSatisfy(sibling -> assertThat(sibling.value()).isEqualTo(Document.CODEC.encode(Document.EMPTY)));
    }

    @Test
    void tombstoneMetadata_countTowardsTheRecordLimit_butTheKeyCanBeDeleted() {
        List<Context> writeResults = emptySiblings(5);
        for (int i = 0; i < 3; i++) {
            delete(writeResults.get(i), large(i));
        }

        assertThatThrownBy(() -> delete(writeResults.get(3), large(3))).hasMessageContaining("limits.siblings-bytes");

        bytes.delete("k");
        assertThat(bytes.get("k").siblings()).isEmpty();
    }

    @Test
    void write_thatReplacesTwoSmallSiblings_cannotExceedTheRecordLimit() {
        emptySiblings(2);
        Context both = bytes.get("k").context();
        for (int i = 0; i < 3; i++) {
            bytes.put("k", large(i), Context.none());
        }

        assertThatThrownBy(() -> bytes.put("k", large(3), both)).hasMessageContaining("limits.siblings-bytes");
    }

    @Test
    void watch_seesADelete_thatChangesOnlyTheTombstoneMetadata() {
        add(100);
        Context seen = documents.get("k").context();
        add(1);
        List<Long> totals = new ArrayList<>();
        documents.watch("k", read -> totals.add(read.value().orElseThrow().sum("/count")));

        documents.delete("k", seen);
        cluster.run(LIMIT);

        assertThat(totals).containsExactly(101L, 1L);
    }

    @Test
    void deleteByToken_ofATombstone_keepsItsTombstoneMetadata() {
        add(100);
        Context seen = documents.get("k").context();
        add(1);
        Context writeResult = documents.delete("k", seen).context();

        documents.delete("k", writeResult);

        assertThat(documents.get("k").value().orElseThrow().sum("/count")).isEqualTo(1);
    }

    @Test
    void read_withTombstoneMetadata_keepsSiblingsThatAreNotDocuments() {
        byte[] truncated = Arrays.copyOf(large(0), 10);
        delete(emptySiblings(3).get(0), large(0));
        bytes.put("k", truncated, Context.none());

        assertThat(bytes.get("k").siblings()).containsExactlyInAnyOrder(large(0), truncated);
    }

    /** Renews the root as a counter does, so that the add survives a delete. */
    private void add(long amount) {
        documents.update(
                "k",
                old -> Optional.of(
                        old.orElse(Document.EMPTY).add("/count", amount).renew("")));
    }

    private List<Context> emptySiblings(int count) {
        return Stream.generate(
                        () -> documents.put("k", Document.EMPTY, Context.none()).context())
                .limit(count)
                .toList();
    }

    private static byte[] large(int writer) {
        return Document.CODEC.encode(
                Document.EMPTY.set("/" + writer, "x".repeat(LARGE_BYTES)).stamp(new WriteId(1, writer)));
    }

    /** Deletes as a remote client does, which may send any tombstone metadata. */
    private void delete(Context seen, byte[] tombstoneMetadata) {
        WriteId id = new WriteId(cluster.clock().millis(), Arrays.hashCode(tombstoneMetadata));
        Write write = new Write(null, seen, null, id, Attempt.ANONYMOUS, 0, tombstoneMetadata);
        cluster.await(served().write("k", write, RequestOptions.NONE, LIMIT.toNanos()), LIMIT);
    }

    private ByteStore served() {
        return ((EmbeddedNode) node).serve("shop", StoreMode.SIBLINGS, Runnable::run);
    }
}

package io.dynamo.core.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.WriteId;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.Actor;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.Dot;
import io.dynamo.core.versioning.Version;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.StorageException;
import io.dynamo.spi.WriteBatch;
import io.dynamo.testsupport.Golden;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The format of hints never changes: a node may be updated before it has delivered them. */
class HintCodecTest {

    private static final StoredKey KEY = StoredKey.of("carts", "cart-1".getBytes(StandardCharsets.UTF_8), 16);
    private static final Actor ACTOR = new Actor(1, 2, 3);
    private static final Dot DOT = new Dot(ACTOR, 5);
    private static final VersionSet SET = VersionSet.of(
            CausalContext.EMPTY.with(DOT),
            List.of(new Version(DOT, 77, 0, new WriteId(1_700_000_000_000L, 42), new byte[] {1, 2, 3})));

    static StoredRecord sample() {
        return new StoredRecord(SET, ACTOR, new Hint(List.of("node-c", "b"), 1_700_000_000_123L));
    }

    @Test
    void hint_matchesItsGoldenBytes() {
        Golden.check("hint", HintCodec.encode(sample()));
    }

    @Test
    void record_matchesItsGoldenBytes() {
        Golden.check("record", RecordCodec.encode(new StoredRecord(SET, ACTOR)));
    }

    @Test
    void writeIdEntry_matchesItsGoldenBytes() {
        byte[] key = WriteIdEntry.key(5, new WriteId(1_700_000_000_000L, 42), "carts");

        Golden.check(
                "write-id",
                new WriteBatch()
                        .put(KeySpace.WRITE_IDS, key, WriteIdEntry.of(DOT, KEY).encode()));
    }

    @Test
    void record_ofAnotherFormat_isRefused() {
        byte[] bytes = RecordCodec.encode(new StoredRecord(SET, ACTOR));
        bytes[0]++;

        assertThatThrownBy(() -> RecordCodec.decode(KEY, bytes)).isInstanceOf(StorageException.class);
    }

    @Test
    void hint_roundTrips() {
        for (StoredRecord record : List.of(sample(), new StoredRecord(SET, null, new Hint(List.of("b"), 0)))) {
            StoredRecord back = HintCodec.decode(KEY, HintCodec.encode(record));

            assertThat(back.set()).isEqualTo(record.set());
            assertThat(back.own()).isEqualTo(record.own());
            assertThat(back.hint()).isEqualTo(record.hint());
        }
    }

    @Test
    void anyDamagedByte_isDetected() {
        byte[] whole = HintCodec.encode(sample());
        List<byte[]> damaged = new ArrayList<>(List.of(new byte[0], new byte[] {1}));
        for (int i = 0; i < whole.length; i++) {
            byte[] one = whole.clone();
            one[i] ^= 0x20;
            damaged.add(one);
        }
        for (byte[] bytes : damaged) {
            assertThatThrownBy(() -> HintCodec.decode(KEY, bytes))
                    .isInstanceOf(StorageException.class)
                    .hasMessageContaining("carts/cart-1");
        }
    }

    @Test
    void targets_areSortedWithoutDuplicates_andAHintKeepsItsAge() {
        Hint hint = Hint.NONE.with(List.of("c", "b"), 5).with(List.of("b", "a"), 9);

        assertThat(hint).isEqualTo(new Hint(List.of("a", "b", "c"), 5));
        assertThat(hint.with(List.of("b"), 9)).isSameAs(hint);
        assertThat(hint.without("a").without("b").without("c").isNone()).isTrue();
    }
}

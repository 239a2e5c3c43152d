package io.dynamo.core.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.core.datadir.DirectoryId;
import io.dynamo.core.recovery.DirectoryTable.Entry;
import io.dynamo.testsupport.Golden;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

/** The table of data directories, and its format on disk. */
class DirectoryTableTest {

    private static final DirectoryId ONE = new DirectoryId(1, 2);
    private static final DirectoryId TWO = new DirectoryId(-1, 4);
    private static final DirectoryId THREE = new DirectoryId(5, 6);

    private static DirectoryTable sample() {
        return DirectoryTable.EMPTY
                .with("node-b", ONE)
                .with("node-b", THREE)
                .retire("node-b", List.of(ONE))
                .retire("node-b", List.of(TWO))
                .with("a", TWO);
    }

    @Test
    void retiredDirectory_neverBecomesCurrentAgain() {
        DirectoryTable table =
                DirectoryTable.EMPTY.with("a", ONE).retire("a", List.of(ONE)).with("a", TWO);

        assertThat(table.with("a", ONE)).isSameAs(table);
        assertThat(table.merge(DirectoryTable.EMPTY.with("a", ONE))).isSameAs(table);
        assertThat(table.of("a").current()).containsExactly(TWO);
        assertThat(table.of("b").current()).isEmpty();
    }

    /**
     * One node saw three replacements, another one only two: neither retires the directory that the other has accepted
     * last.
     */
    @Test
    void tablesWithDifferentHistories_retireNoCurrentDirectory() {
        DirectoryTable sawMore = DirectoryTable.EMPTY
                .retire("a", List.of(ONE))
                .retire("a", List.of(TWO))
                .retire("a", List.of(THREE));
        DirectoryId four = new DirectoryId(7, 8);
        DirectoryTable sawLess = DirectoryTable.EMPTY
                .retire("a", List.of(ONE))
                .retire("a", List.of(THREE))
                .with("a", four);

        assertThat(sawMore.merge(sawLess).of("a").current()).containsExactly(four);
    }

    @Test
    void contestedId_keepsBothDirectories_untilOneIsRetired() {
        DirectoryTable both = DirectoryTable.EMPTY.with("a", ONE).merge(DirectoryTable.EMPTY.with("a", TWO));

        assertThat(both.of("a").current()).containsExactly(ONE, TWO);
        assertThat(both.retire("a", List.of(ONE)).of("a").current()).containsExactly(TWO);
    }

    @Test
    void retiredDirectories_beyondTheLimit_oldestIsForgotten() {
        DirectoryTable table = DirectoryTable.EMPTY;
        for (int i = 0; i <= DirectoryTable.DIRECTORIES_MAX; i++) {
            table = table.retire("a", List.of(new DirectoryId(0, i)));
        }

        assertThat(table.of("a").retired())
                .hasSize(DirectoryTable.DIRECTORIES_MAX)
                .doesNotContainKey(new DirectoryId(0, 0));
        assertThat(table.with("a", new DirectoryId(0, 0)).of("a").current()).hasSize(1);
    }

    @Test
    void part_containsOnlyTheGivenMembers() {
        assertThat(sample().only("a"::equals).entries().keySet()).containsExactly("a");
        assertThat(sample().only("a"::equals).merge(sample().only("node-b"::equals)))
                .isEqualTo(sample());
    }

    @Test
    void table_matchesItsGoldenBytes() {
        Golden.check("member-table", DirectoryTableCodec.encode(sample()));
        Golden.check("member-table-digest", Long.toHexString(sample().digest()));
        assertThat(sample().digest())
                .isEqualTo(DirectoryTableCodec.decode(DirectoryTableCodec.encode(sample()))
                        .digest());
    }

    @Test
    void highWaterMark_matchesItsGoldenBytes() {
        Golden.check(
                "high-water-mark", new DirectoryHighWaterMarks.State(new byte[16], 1, 1_700_000_000_000L, 3).bytes());
    }

    @Test
    void anyDamagedByte_isDetected() {
        byte[] whole = DirectoryTableCodec.encode(sample());
        refused(new byte[0], "checksum");
        for (int i = 0; i < whole.length; i++) {
            byte[] one = whole.clone();
            one[i] ^= 0x20;
            refused(one, "corrupt");
            byte[] shorter = ByteBuffer.allocate(i).put(whole, 0, i).array();
            refused(shorter, "corrupt");
        }
    }

    /** Non-canonical bytes with a valid checksum. */
    @Test
    void nonCanonicalTable_isRefused() {
        byte[] whole = DirectoryTableCodec.encode(DirectoryTable.EMPTY.retire("a", List.of(ONE)));
        int ordinal = whole.length - Integer.BYTES;
        refused(signed(ByteBuffer.wrap(whole.clone()).putInt(ordinal, 0)), "ordinal 0");
        refused(signed(ByteBuffer.wrap(whole.clone()).putInt(ordinal, Integer.MAX_VALUE)), "ordinal 2147483647");
        int retired = ordinal - DirectoryId.BYTES - 1;
        refused(signed(ByteBuffer.wrap(whole.clone()).put(retired, (byte) 129)), "129 retired");
        refused(signed(ByteBuffer.wrap(whole.clone()).put(retired, (byte) 2)), "corrupt");
        refused(signed(ByteBuffer.wrap(whole.clone()).putShort(5, (short) 2_000)), "2000 members");
        refused(signed(ByteBuffer.allocate(whole.length + 1).put(whole)), "not in canonical form");
        byte[] twice = DirectoryTableCodec.encode(
                DirectoryTable.of(new TreeMap<>(Map.of("a", Entry.of(List.of(ONE), new TreeMap<>())))));
        refused(signed(ByteBuffer.allocate(twice.length).put(twice).put(9, (byte) 0)), "not in canonical form");
    }

    private static byte[] signed(ByteBuffer table) {
        byte[] bytes = table.array();
        CRC32C crc = new CRC32C();
        crc.update(bytes, 5, bytes.length - 5);
        return ByteBuffer.wrap(bytes).putInt(1, (int) crc.getValue()).array();
    }

    private static void refused(byte[] bytes, String why) {
        assertThatThrownBy(() -> DirectoryTableCodec.decode(bytes))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(why);
    }
}

package io.dynamo.core.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PrefixTablesTest {

    private final PrefixTables tables = new PrefixTables(() -> new RangeTables(2, /* isAscending= */ false));

    private List<String> range(byte[] from, byte[] to) {
        List<String> found = new ArrayList<>();
        for (Iterator<Map.Entry<byte[], byte[]>> rest = tables.range(from, to); rest.hasNext(); ) {
            found.add(new java.math.BigInteger(1, rest.next().getKey()).toString(16));
        }
        return found;
    }

    @Test
    void range_endsBeforeTheNextPrefix_evenWithShortKeys() {
        for (byte[] key : new byte[][] {{1}, {1, 0}, {1, 0, 5}, {1, 1}, {1, 1, 0}, {2}}) {
            tables.put(key, key);
        }
        assertThat(range(new byte[] {1}, new byte[] {1, 0})).containsExactly("1");
        assertThat(range(new byte[] {1}, new byte[] {1, 1})).containsExactly("1", "100", "10005");
        assertThat(range(new byte[] {1, 0}, new byte[] {2})).containsExactly("100", "10005", "101", "10100");
        assertThat(range(new byte[] {1, 1}, null)).containsExactly("101", "10100", "2");
    }
}

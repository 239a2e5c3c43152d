package io.dynamo.core.replica;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.VersionSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RecentRecordsTest {
    @Test
    void get_afterAnyCalls_returnsOnlyTheLatestRecordOfItsKey() {
        RecordCache cache = new RecentRecords();
        Map<StoredKey, StoredRecord> latest = new HashMap<>();
        Random random = new Random(1);
        int hits = 0;
        for (int step = 0; step < 20_000; step++) {
            // Both stores have the same keys, which therefore share their slots.
            String store = random.nextBoolean() ? "a" : "b";
            StoredKey key = StoredKey.of(store, ("k" + random.nextInt(100)).getBytes(UTF_8), 8);
            StoredRecord cached = cache.get(key);
            if (cached != null) {
                assertThat(cached).isSameAs(latest.get(key));
                hits++;
            }
            StoredRecord next = new StoredRecord(VersionSet.EMPTY, /* own= */ null);
            latest.put(key, next);
            switch (random.nextInt(4)) {
                case 0 -> cache.replace(key, next);
                case 1 -> cache.remove(key);
                default -> cache.put(key, next);
            }
        }
        assertThat(hits).isGreaterThan(1_000);

        cache.clear();
        assertThat(latest.keySet()).allMatch(key -> cache.get(key) == null);
    }
}

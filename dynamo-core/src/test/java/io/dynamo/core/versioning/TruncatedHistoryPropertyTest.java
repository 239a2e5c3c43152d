package io.dynamo.core.versioning;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.core.Cases;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("deep")
class TruncatedHistoryPropertyTest {

    @Test
    void truncatedRecords_loseNoLiveVersion_andReuseNoDot() {
        AtomicInteger truncated = new AtomicInteger();
        Cases.check(10_000, random -> truncated.addAndGet(new TruncatedHistory(random).run(random.nextInt(1, 60))));
        if (!Cases.isReplay()) {
            assertThat(truncated.get()).as("entries forgotten in all cases").isGreaterThan(5_000);
        }
    }
}

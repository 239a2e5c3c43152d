package io.dynamo.core.versioning;

import io.dynamo.core.Cases;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class HistoryPropertyTest {

    @Test
    @Tag("sampled")
    void replicas_inAnyHistory_keepLiveVersions_andConverge() {
        Cases.sample(10_000, random -> new History(random).run(random.nextInt(1, 40)));
    }
}

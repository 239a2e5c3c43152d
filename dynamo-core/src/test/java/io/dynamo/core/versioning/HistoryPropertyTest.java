package io.dynamo.core.versioning;

import io.dynamo.core.Cases;
import org.junit.jupiter.api.Test;

class HistoryPropertyTest {

    @Test
    void replicas_inAnyHistory_keepLiveVersions_andConverge() {
        Cases.check(10_000, random -> new History(random).run(random.nextInt(1, 40)));
    }
}

package io.dynamo.core.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class LaneTest {

    /** With a full heap the JVM throws the same error object again and again. */
    @Test
    void errorRethrownWhileBeingReported_releasesTheLane() {
        OutOfMemoryError full = new OutOfMemoryError("a full heap");
        Lane lane = new Lane(new FakeRuntime(), () -> {}, failure -> {
            throw full;
        });
        AtomicInteger done = new AtomicInteger();
        lane.execute(() -> {
            throw full;
        });
        lane.execute(done::incrementAndGet);
        assertThat(done).hasValue(1);
    }
}

package io.dynamo.examples.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs one day of the {@link Soak}, and counts what would grow over a month. */
@Tag("nightly")
class SoakIT {

    @Test
    void day_leavesNoDeadKeysBehind_andAQuietHourCostsLittle(@TempDir Path directory) throws IOException {
        liveOneDay(directory, false);
    }

    @Test
    void dayInMemory_withHourlyRestarts_keepsVersionVectorsShort(@TempDir Path directory) throws IOException {
        liveOneDay(directory, true);
    }

    private static void liveOneDay(Path directory, boolean isInMemory) throws IOException {
        try (Soak soak = new Soak(directory, isInMemory)) {
            for (int i = 0; i < 24; i++) {
                Soak.Hour hour = soak.live(i, 24);
                System.out.println(hour);
                // A key or two die in a minute.
                assertThat(hour.deadKeys()).as("dead keys in %s", hour).isBetween(0L, 15L);
                assertThat(hour.vector()).as("vector entries in %s", hour).isLessThan(12);
                if (!Soak.isOpen(i)) {
                    // A dozen sales, and the end of the last logins.
                    assertThat(hour.entries()).as("work in %s", hour).isLessThan(5_000);
                    // Three nodes run at night, and each probes an idle disk every five seconds.
                    assertThat(hour.diskProbes())
                            .as("disk probes in %s", hour)
                            .isLessThanOrEqualTo(isInMemory ? 0 : 3 * 3_600 / 5);
                }
            }
        }
    }
}

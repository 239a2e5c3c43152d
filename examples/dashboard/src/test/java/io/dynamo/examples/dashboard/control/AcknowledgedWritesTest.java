package io.dynamo.examples.dashboard.control;

import static io.dynamo.examples.dashboard.control.AcknowledgedWrites.MISSING_MILLIS_MAX;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

class AcknowledgedWritesTest {

    private final AcknowledgedWrites writes = new AcknowledgedWrites();

    @Test
    void missingWrite_afterAMinute_isLostUntilFound() {
        writes.add("k", 1);
        writes.add("k", 2);

        assertThat(writes.checked(writes.of("k"), Set.of(1L), 0)).isEqualTo(1);

        assertThat(writes.lost(MISSING_MILLIS_MAX - 1)).isZero();
        assertThat(writes.lost(MISSING_MILLIS_MAX)).isEqualTo(1);
        assertThat(writes.checked(writes.of("k"), Set.of(1L, 2L), MISSING_MILLIS_MAX))
                .isEqualTo(2);
        assertThat(writes.lost(MISSING_MILLIS_MAX)).isZero();
    }

    @Test
    void missingWrite_duringAFault_isNotLost() {
        writes.add("k", 1);
        writes.checked(writes.of("k"), Set.of(), 0);

        writes.excuse(MISSING_MILLIS_MAX - 1);

        assertThat(writes.lost(MISSING_MILLIS_MAX)).isZero();
    }

    @Test
    void lostWrite_afterALaterFault_staysLost() {
        writes.add("k", 1);
        writes.checked(writes.of("k"), Set.of(), 0);

        writes.excuse(MISSING_MILLIS_MAX);

        assertThat(writes.lost(MISSING_MILLIS_MAX)).isEqualTo(1);
    }
}

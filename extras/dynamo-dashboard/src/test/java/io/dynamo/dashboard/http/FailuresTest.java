package io.dynamo.dashboard.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Outcome;
import io.dynamo.api.UnavailableException;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

class FailuresTest {

    @Test
    void change_thatMayStillTakeEffect_isNotCalledFailed() {
        assertThat(titleOf(Outcome.UNKNOWN)).isEqualTo("Not confirmed");
        assertThat(titleOf(Outcome.NOT_APPLIED)).isEqualTo("The operation failed");
    }

    private static String titleOf(Outcome outcome) {
        var failure = new UnavailableException("no majority has agreed", outcome, null, null);
        return Failures.of("POST /api/nodes", new CompletionException(failure)).title();
    }
}

package io.dynamo.dashboard.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.dynamo.dashboard.model.RequestTrace.Step;
import io.dynamo.dashboard.model.StalenessModel.Forecast;
import java.util.List;
import org.junit.jupiter.api.Test;

class RoundTripsTest {

    /**
     * Every other write takes 10 ms to its replica and no time back, as in {@link StalenessModelTest}. Halving the
     * round trips would predict half as many stale reads.
     */
    @Test
    void slowRequestLeg_isNotAttributedToTheAnswer() {
        RoundTrips trips = new RoundTrips();
        for (int i = 0; i < 20; i++) {
            trips.add(trace("put", "write", "ack", i % 2 * 10_000));
            trips.add(trace("get", "read", "answer", 0));
        }

        List<Forecast> forecasts = trips.forecast(2);

        assertThat(forecasts).extracting(Forecast::n).containsOnly(1, 2, 3).hasSize(1 + 4 + 9);
        assertThat(forecasts.get(1).n()).isEqualTo(2);
        assertThat(forecasts.get(1).stale()).isCloseTo(0.25, within(0.03));
    }

    private static RequestTrace trace(String operation, String question, String answer, long there) {
        Step sent = new Step(0, there, "A", "B", question, List.of(), List.of(), false);
        Step back = new Step(there, 0, "B", "A", answer, List.of(), List.of(), false);
        return new RequestTrace(
                1, operation, "k", "A", true, "", "A", List.of("A", "B"), 2, 1, List.of(sent, back), there, there, 0);
    }
}

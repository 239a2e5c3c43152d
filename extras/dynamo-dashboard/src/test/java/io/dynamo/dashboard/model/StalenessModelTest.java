package io.dynamo.dashboard.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.dynamo.dashboard.model.StalenessModel.Forecast;
import io.dynamo.dashboard.model.StalenessModel.Legs;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class StalenessModelTest {

    /**
     * Writes reach each of two replicas at once or after 10, everything else takes no time. With R = W = 1 a read is stale if it
     * asks the one replica that the write has not reached: one of four cases. Both replicas acknowledge at once in one of four.
     */
    @Test
    void twoReplicas_asComputedByHand() {
        Legs legs = new Legs(List.of(0L, 10L), List.of(0L), List.of(0L), List.of(0L));

        List<Forecast> forecast = new StalenessModel(legs, new Random(1)).forecast(2, 40_000);

        assertThat(forecast).extracting(Forecast::r).containsExactly(1, 1, 2, 2);
        assertThat(forecast).extracting(Forecast::w).containsExactly(1, 2, 1, 2);
        assertThat(forecast.get(0).stale()).isCloseTo(0.25, within(0.01));
        assertThat(forecast.subList(1, 4)).extracting(Forecast::stale).containsOnly(0.0);
        assertThat(forecast.get(0).writeMicros()).isEqualTo(new Latency(0, 10));
        assertThat(forecast.get(1).writeMicros()).isEqualTo(new Latency(10, 10));
        assertThat(forecast.get(3).readMicros()).isEqualTo(new Latency(0, 0));
    }
}

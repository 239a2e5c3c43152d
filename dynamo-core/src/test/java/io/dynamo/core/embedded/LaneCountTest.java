package io.dynamo.core.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LaneCountTest {

    @ParameterizedTest
    @CsvSource({"1, 64, 8", "2, 64, 16", "2, 8192, 16", "16, 8192, 128", "64, 64, 16", "64, 512, 32", "64, 4096, 256"})
    void lanes_growWithTheCores_asFarAsTheHeapAllows(int cores, long heapMebibytes, int lanes) {
        assertThat(LaneCount.of(cores, heapMebibytes << 20)).isEqualTo(lanes);
    }
}

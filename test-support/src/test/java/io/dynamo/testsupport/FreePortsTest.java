package io.dynamo.testsupport;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FreePortsTest {

    @Test
    void twoJvms_neverGetTheSamePort_evenBeforeItIsBound() {
        List<FreePorts> jvms = List.of(new FreePorts(), new FreePorts());
        List<Integer> ports = new ArrayList<>();

        for (int turn = 0; turn < 60; turn++) {
            int first = jvms.get(turn % 2).take(7);
            IntStream.range(first, first + 7).forEach(ports::add);
        }

        assertThat(ports).doesNotHaveDuplicates();
    }

    @Test
    void portInUse_isSkipped() throws IOException {
        FreePorts ports = new FreePorts();
        int next = ports.take(1) + 1;

        try (ServerSocket taken = new ServerSocket(next, 1, InetAddress.getLoopbackAddress())) {
            assertThat(ports.take(1)).isGreaterThan(next);
        }
    }
}

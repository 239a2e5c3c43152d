package io.dynamo.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.spi.Address;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class SeedNamesTest {

    private static final Address SEED = new Address("nodes", 7101);

    private static List<Address> resolved(String first, String second) {
        return new SeedNames(Runnable::run, host ->
                        new InetAddress[] {InetAddress.getByName(first), InetAddress.getByName(second)})
                .resolve(SEED);
    }

    @Test
    void nameWithSeveralAddresses_standsForAllOfThem() {
        assertThat(resolved("10.0.0.1", "10.0.0.2"))
                .containsExactly(new Address("10.0.0.1", 7101), new Address("10.0.0.2", 7101));
    }

    @Test
    void nameOfOneMachineWithBothProtocols_isOneSeed() {
        assertThat(resolved("127.0.0.1", "::1")).containsExactly(SEED);
    }

    @Test
    void lookupWithoutAThread_isTriedAgain() {
        AtomicInteger attempts = new AtomicInteger();
        Executor atTheLimit = task -> {
            attempts.incrementAndGet();
            throw new OutOfMemoryError("unable to create native thread");
        };
        SeedNames names = new SeedNames(atTheLimit, InetAddress::getAllByName);

        assertThat(names.resolve(SEED)).containsExactly(SEED);
        assertThat(names.resolve(SEED)).containsExactly(SEED);
        assertThat(attempts).hasValue(2);
    }
}

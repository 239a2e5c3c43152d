package io.dynamo.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.spi.Address;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A host name is resolved anew at each attempt to connect. Only a JVM of its own can have its own host names. */
class HostNameIT {

    @TempDir
    private Path directory;

    @Test
    void hostThatGetsAnotherAddress_isReached() throws Exception {
        Path hosts = Files.writeString(directory.resolve("hosts"), "127.0.0.2 moving\n");
        Path output = directory.resolve("output");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Djdk.net.hosts.file=" + hosts,
                        "-Dsun.net.inetaddr.ttl=0",
                        "-cp",
                        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                        HostNameIT.class.getName(),
                        hosts.toString())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
            assertThat(process.exitValue()).as(Files.readString(output)).isZero();
        } finally {
            process.destroyForcibly();
        }
    }

    /** Sends to a host that is nowhere at first, and then at the address of the receiver. */
    public static void main(String[] args) throws Exception {
        Traffic traffic = new Traffic();
        try (GrpcTransport to = GrpcTransports.open("red", "b");
                GrpcTransport from = GrpcTransports.open("red", "a")) {
            Address address = new Address("moving", to.start(traffic).port());
            from.start(frame -> {});
            traffic.neverArrivesFrom(from, address, () -> !from.problem(address).isEmpty());
            Files.writeString(Path.of(args[0]), "127.0.0.1 moving\n");
            traffic.arrivesFrom(from, address);
        }
    }
}

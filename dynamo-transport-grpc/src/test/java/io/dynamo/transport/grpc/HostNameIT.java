package io.dynamo.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.spi.Address;
import io.dynamo.testsupport.ChildProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A host name is resolved again at each attempt to connect. Faking host names needs a separate JVM. */
@Tag("deep")
class HostNameIT {

    @TempDir
    private Path directory;

    @Test
    void hostWithANewAddress_isReached() throws Exception {
        Path hosts = Files.writeString(directory.resolve("hosts"), "127.0.0.2 moving\n");
        List<String> command = ChildProcess.java(List.of(
                "-Djdk.net.hosts.file=" + hosts,
                "-Dsun.net.inetaddr.ttl=0",
                "-cp",
                System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                HostNameIT.class.getName(),
                hosts.toString()));
        try (ChildProcess process = new ChildProcess(directory, command)) {
            assertThat(process.exitCode()).as(process::output).isZero();
        }
    }

    /** Sends to a host that does not resolve at first, and then resolves to the receiver. */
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

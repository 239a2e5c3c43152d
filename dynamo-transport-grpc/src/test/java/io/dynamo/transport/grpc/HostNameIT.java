package io.dynamo.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.spi.Address;
import io.dynamo.spi.Frame;
import io.dynamo.spi.Transport;
import io.dynamo.testsupport.ChildProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A host name is resolved again at each attempt to connect. Faking host names needs a separate JVM. */
@Tag("nightly")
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

    @Test
    void connection_isReplaced_onlyIfNoFrameFindsItsExpectedNode() {
        Map<String, List<String>> expectedBySender = Map.of(
                "to-seed",
                List.of(""),
                "to-member",
                List.of("b"),
                "to-successor",
                List.of("b", "dead"),
                "misled",
                List.of("c"));
        List<String> streams = new CopyOnWriteArrayList<>();
        Map<String, GrpcTransport> senders = new HashMap<>();
        try (GrpcTransport to = GrpcTransports.open("red", "b");
                GrpcTransport idle = GrpcTransports.open("red", "idle")) {
            Address address = new Address(
                    "localhost", to.start(new StreamRecorder(streams)).port());
            expectedBySender.keySet().forEach(id -> senders.put(id, GrpcTransports.open("red", id)));
            senders.values().forEach(sender -> sender.start(frame -> {}));
            idle.start(frame -> {});
            idle.send(address, new Expecting("b"));

            ChildProcess.patiently("two more connections").until(() -> {
                senders.forEach((id, sender) ->
                        expectedBySender.get(id).forEach(node -> sender.send(address, new Expecting(node))));
                if (Collections.frequency(streams, "misled") > 1) {
                    idle.send(address, new Expecting("b"));
                }
                return Collections.frequency(streams, "misled") > 2;
            });

            assertThat(streams).containsOnlyOnce("to-seed", "to-member", "to-successor", "idle");
        } finally {
            senders.values().forEach(GrpcTransport::close);
        }
    }

    private record Expecting(String expectedNode) implements Frame {
        @Override
        public byte[] bytes() {
            return new byte[1];
        }
    }

    private record StreamRecorder(List<String> senders) implements Transport.Receiver {
        @Override
        public void receive(Frame frame) {}

        @Override
        public Transport.Receiver from(String node) {
            senders.add(node);
            return this;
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

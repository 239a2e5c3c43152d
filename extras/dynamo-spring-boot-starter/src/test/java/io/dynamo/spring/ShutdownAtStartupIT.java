package io.dynamo.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.testsupport.ChildProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;

@Tag("nightly")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "sends a signal")
class ShutdownAtStartupIT {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "node.id=a storage.engine=memory transport.grpc.port=0 cluster.seeds",
                "client.connect-timeout=5m client.seeds"
            })
    void sigterm_whileTheSeedIsDown_endsTheApplication(String settings, @TempDir Path directory) throws IOException {
        try (ServerSocket seed = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            seed.setSoTimeout((int) ChildProcess.MAX_WAIT.toMillis());
            List<String> arguments = new ArrayList<>(List.of(
                    "-cp",
                    System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                    SpringApplication.class.getName(),
                    "--spring.main.sources=" + DynamoAutoConfiguration.class.getName(),
                    "--spring.main.web-application-type=none"));
            for (String setting : (settings + "=127.0.0.1:" + seed.getLocalPort()).split(" ", -1)) {
                arguments.add("--dynamo." + setting);
            }
            try (ChildProcess application = new ChildProcess(directory, ChildProcess.java(arguments))) {
                // Spring itself interrupts a wait without a timeout, such as a client's first call. So await a retry.
                seed.accept().close();
                seed.accept().close();
                seed.close();
                application.signal("TERM");

                assertThat(application.exitCode(Duration.ofSeconds(15))).isNotZero();
            }
        }
    }
}

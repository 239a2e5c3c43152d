package io.dynamo.tests.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.testsupport.ChildProcess;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Opens a node in a JVM that denies the memory access of protobuf 3.25. */
class DeniedUnsafeIT {
    private static final String DENY = "--sun-misc-unsafe-memory-access=deny";

    /** The server's {@code BlockedLogIT} shows that the recommended version works. */
    @Test
    void error_namesTheOption_andAVersionThatWorksWithIt(@TempDir Path directory) {
        List<String> command = List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                DENY,
                "-cp",
                System.getProperty("java.class.path"),
                Application.class.getName());
        try (ChildProcess application = new ChildProcess(directory, command)) {
            assertThat(application.exitCode()).isEqualTo(1);
            assertThat(application.output()).contains(DENY, "protobuf-bom</artifactId><version>4.37.");
        }
    }

    static final class Application {
        private Application() {}

        public static void main(String[] args) {
            DynamoNode.open(DynamoConfig.empty().with("storage.engine", "memory"))
                    .close();
        }
    }
}

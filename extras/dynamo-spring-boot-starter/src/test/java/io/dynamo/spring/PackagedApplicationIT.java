package io.dynamo.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.testsupport.ChildProcess;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;

/** Starts an application in its own process, where no test framework runs. */
@Tag("nightly")
class PackagedApplicationIT {
    private static final String REFUSAL = "set dynamo.client.seeds";

    @ParameterizedTest
    @CsvSource({
        "true, --spring.profiles.active=production, " + REFUSAL,
        "true, --dynamo.client.seeds=, " + REFUSAL,
        "true, --dynamo.clinet.seeds=a:1, clinet.seeds",
        "true, --dynamo.storage.engine=memory, has started",
        "false, --spring.main.cloud-platform=kubernetes, " + REFUSAL,
        "false, --spring.main.cloud-platform=none, has started"
    })
    void application_withoutAClusterOrAStorage_startsOnlyInDevelopment(
            boolean isPackaged, String argument, String expected, @TempDir Path directory) throws IOException {
        String classPath = (isPackaged ? jar(directory) + File.pathSeparator : "")
                + System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));

        try (ChildProcess application = new ChildProcess(
                directory, ChildProcess.java(List.of("-cp", classPath, Application.class.getName(), argument)))) {
            assertThat(application.exitCode())
                    .as(application::output)
                    .isEqualTo(expected.equals("has started") ? 0 : 1);
            assertThat(application.output()).contains(expected);
        }
    }

    private static Path jar(Path directory) throws IOException {
        Path jar = directory.resolve("application.jar");
        String name = Application.class.getName().replace('.', '/') + ".class";
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar));
                InputStream in = Objects.requireNonNull(Application.class.getResourceAsStream("/" + name))) {
            out.putNextEntry(new JarEntry(name));
            in.transferTo(out);
        }
        return jar;
    }

    static final class Application {
        private Application() {}

        public static void main(String[] arguments) {
            SpringApplication application = new SpringApplication(DynamoAutoConfiguration.class);
            application.setWebApplicationType(WebApplicationType.NONE);
            application.run(arguments).close();
            System.out.println("has started");
        }
    }
}

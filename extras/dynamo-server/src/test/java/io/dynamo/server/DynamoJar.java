package io.dynamo.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.testsupport.ChildProcess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs the packaged program. */
final class DynamoJar {

    /** The line that {@code serve} prints when its node is open. */
    static final String OPEN = "is open; Ctrl-C stops it";

    static final Path JAR = Path.of("target", "dynamo.jar").toAbsolutePath();

    private DynamoJar() {}

    /** Returns the command, with settings as {@code NAME=VALUE} before {@code -jar}. */
    static List<String> command(List<String> settings, String... arguments) {
        return command(JAR, settings, arguments);
    }

    static List<String> command(Path jar, List<String> settings, String... arguments) {
        assertThat(jar).as("mvn package makes it").exists();
        List<String> all = new ArrayList<>();
        settings.forEach(setting -> all.add("-Ddynamo." + setting));
        all.addAll(List.of("-jar", jar.toString()));
        all.addAll(List.of(arguments));
        return ChildProcess.java(all);
    }

    static ChildProcess start(Path directory, List<String> settings, String... arguments) {
        return new ChildProcess(directory, command(settings, arguments));
    }
}

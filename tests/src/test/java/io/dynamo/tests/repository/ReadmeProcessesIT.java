package io.dynamo.tests.repository;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.testsupport.FreePorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Follows the README from one node in memory to two processes on RocksDB and gRPC, with its files and commands. */
@Tag("nightly")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ReadmeProcessesIT {

    private static final Pattern COMMAND = Pattern.compile("java -cp \"target/dependency/\\*\" ([\\w. ]+)");

    private final List<Process> processes = new CopyOnWriteArrayList<>();

    @TempDir
    private Path directory;

    @AfterEach
    void killProcesses() throws InterruptedException {
        for (Process process : processes) {
            process.destroyForcibly().waitFor();
        }
    }

    @Test
    void secondProcess_joinsTheFirst_andContinuesItsCount() throws Exception {
        int port = FreePorts.inARow(2);
        String page = Files.readString(Path.of("../README.md"))
                .replace("7101", "" + port)
                .replace("7102", "" + (port + 1));
        List<String> commands = COMMAND.matcher(page)
                .results()
                .map(found -> found.group(1))
                .filter(command -> command.startsWith("Main.java"))
                .toList();
        assertThat(commands).hasSize(2);
        Snippets.writeFiles(directory, page);
        Files.writeString(directory.resolve("Main.java"), Snippets.of(page).get("main"));

        pressEnter(start(commands.get(0), "Page[visits=1]"));

        Files.writeString(directory.resolve("dynamo.conf"), Files.readString(directory.resolve("durable.conf")));
        pressEnter(start(commands.get(0), "Page[visits=1]"));
        Process first = start(commands.get(0), "Page[visits=2]");
        Process second = start(commands.get(1), "Page[visits=3]");

        pressEnter(second);
        pressEnter(first);

        // The way back to one node.
        try (Stream<Path> data = Files.walk(directory.resolve("data"))) {
            for (Path file : data.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
        pressEnter(start(commands.get(0), "Page[visits=1]"));
    }

    /** Starts the program on the class path of the tests, and waits for its first line. */
    private Process start(String arguments, String expected) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path")));
        command.addAll(List.of(arguments.split(" ")));
        Path log = directory.resolve(processes.size() + ".log");
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectError(log.toFile())
                .start();
        processes.add(process);

        String printed = process.inputReader(StandardCharsets.UTF_8).readLine();
        assertThat(printed).as("%s", Files.readString(log)).isEqualTo(expected);
        return process;
    }

    private static void pressEnter(Process process) throws IOException, InterruptedException {
        process.getOutputStream().write('\n');
        process.getOutputStream().flush();
        assertThat(process.waitFor()).isZero();
    }
}

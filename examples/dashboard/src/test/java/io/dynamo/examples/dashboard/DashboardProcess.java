package io.dynamo.examples.dashboard;

import static io.dynamo.examples.dashboard.ApiClient.eventually;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Runs the dashboard with {@code --mode processes}. Its output goes to {@code System.out}, which a failed test shows. */
final class DashboardProcess implements AutoCloseable {

    private static final Pattern ADDRESS = Pattern.compile("http://localhost:(\\d+)/");

    private final Process process;
    private final CompletableFuture<Integer> port = new CompletableFuture<>();

    DashboardProcess(int nodes, Path temporary) throws IOException {
        process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        "-Djava.io.tmpdir=" + temporary,
                        Main.class.getName(),
                        "--mode=processes",
                        "--nodes=" + nodes,
                        "--port=0")
                .redirectErrorStream(true)
                .start();
        Thread reader = new Thread(this::copyOutput, "dashboard-output");
        reader.setDaemon(true);
        reader.start();
    }

    private void copyOutput() {
        try (var output = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                System.out.println(line);
                Matcher address = ADDRESS.matcher(line);
                if (address.find()) {
                    port.complete(Integer.parseInt(address.group(1)));
                }
            }
        } catch (IOException e) {
            // Killing the process closes the stream.
        }
        port.completeExceptionally(new AssertionError("the dashboard has exited"));
    }

    /** Waits until the dashboard serves requests. */
    int port() {
        return port.orTimeout(3, TimeUnit.MINUTES).join();
    }

    Stream<ProcessHandle> descendants() {
        return process.descendants();
    }

    /** Kills only the dashboard, and waits until its nodes have exited by themselves. */
    @Override
    public void close() {
        List<ProcessHandle> nodes = descendants().toList();
        process.destroyForcibly();
        eventually().until(() -> nodes.stream().noneMatch(ProcessHandle::isAlive));
    }
}

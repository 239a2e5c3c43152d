package io.dynamo.examples.dashboard;

import io.dynamo.api.inspect.NodeEvent;
import io.dynamo.dashboard.http.Problem;
import io.dynamo.examples.dashboard.control.DemoNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs a node as a child process, which ends with this process.
 *
 * <p>Thread-safe.
 */
final class NodeProcess {

    private static final long START_SECONDS_MAX = 180;

    /** Pauses a process until the shell's input ends, which happens at the latest when the dashboard exits. */
    private static final String PAUSE = "kill -STOP $0 && echo stopped && read line; kill -CONT $0";

    private final Process process;
    private final NodeCalls calls;
    private final DemoNode access;
    private final NodeControl control;
    private @Nullable Process pause;

    private NodeProcess(Process process, NodeCalls calls) {
        this.process = process;
        this.calls = calls;
        this.access = calls.proxy(DemoNode.class);
        this.control = calls.proxy(NodeControl.class);
    }

    /**
     * Starts a node without waiting for it to open.
     *
     * @param directory the directory of the cluster
     * @param events receives the node's events on a dedicated thread
     */
    static NodeProcess start(String id, Map<String, String> settings, Path directory, Consumer<NodeEvent> events) {
        List<String> command = List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                NodeMain.class.getName(),
                directory.toString());
        try {
            Process process = new ProcessBuilder(command)
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
            PrintWriter out = new PrintWriter(process.outputWriter(StandardCharsets.UTF_8), true);
            out.println(ApiJson.line(settings));
            NodeCalls calls = new NodeCalls(id, out);
            BufferedReader in = process.inputReader(StandardCharsets.UTF_8);
            Thread reader = new Thread(() -> calls.receive(in, events), "dashboard-node-" + id);
            reader.setDaemon(true);
            reader.start();
            return new NodeProcess(process, calls);
        } catch (IOException e) {
            throw new UncheckedIOException("node " + id + " cannot be started", e);
        }
    }

    DemoNode access() {
        return access;
    }

    NodeControl control() {
        return control;
    }

    /** Waits until the node is open. A node that fails to open prints the reason to standard error. */
    void awaitOpen() {
        try {
            var unused = control.opened()
                    .toCompletableFuture()
                    .orTimeout(START_SECONDS_MAX, TimeUnit.SECONDS)
                    .join();
        } catch (CompletionException e) {
            throw Problem.of(503, "Node not running", "a node could not be started as a process")
                    .exception();
        }
    }

    boolean isAlive() {
        return process.isAlive();
    }

    synchronized boolean isPaused() {
        return pause != null;
    }

    boolean isRunning() {
        return isAlive() && !isPaused();
    }

    /** Sends SIGSTOP. */
    synchronized void pause() {
        if (pause != null) {
            return;
        }
        try {
            Process started = new ProcessBuilder("sh", "-c", PAUSE, Long.toString(process.pid())).start();
            pause = started;
            started.inputReader(StandardCharsets.UTF_8).readLine();
            calls.pause();
        } catch (IOException e) {
            throw Problem.of(501, "Not implemented", "pausing a process needs a POSIX shell")
                    .exception();
        }
    }

    /** Sends SIGCONT. */
    synchronized void resume() {
        if (pause != null) {
            try {
                pause.getOutputStream().close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            end(pause);
            pause = null;
            calls.resume();
        }
    }

    /** Sends SIGKILL. */
    synchronized void kill() {
        end(process.destroyForcibly());
        resume();
    }

    private static void end(Process process) {
        try {
            process.waitFor();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}

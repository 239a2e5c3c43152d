package io.dynamo.examples.benchmarks;

import io.dynamo.api.DynamoConfig;
import io.dynamo.client.DynamoClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.ConcurrentSkipListMap;

/** Runs a cluster of server processes with default settings, and the JVM options of the Kubernetes manifest. Needs Linux. */
final class Servers implements AutoCloseable {
    private static final String JAR = "extras/dynamo-server/target/dynamo.jar";
    private static final List<String> IDS = List.of("a", "b", "c", "d");
    private static final int FIRST_PORT = 27_101;
    private static final String SEEDS = "127.0.0.1:27101,127.0.0.1:27102,127.0.0.1:27103";

    private final Path directory;
    private final Map<String, Process> running = new ConcurrentSkipListMap<>();

    /** Starts the nodes a, b and c. */
    Servers(Path directory) throws IOException {
        this.directory = Files.createDirectories(directory);
        Runtime.getRuntime().addShutdownHook(new Thread(this::close));
        for (String id : IDS.subList(0, 3)) {
            start(id);
        }
    }

    void start(String id) throws IOException {
        ProcessBuilder command = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:MaxRAM=2g",
                "-XX:MaxRAMPercentage=50",
                "-XX:+ExitOnOutOfMemoryError",
                "-Djava.io.tmpdir=" + directory,
                "-jar",
                JAR,
                "serve",
                "-Ddynamo.node.id=" + id,
                "-Ddynamo.cluster.seeds=" + SEEDS,
                "-Ddynamo.transport.grpc.port=" + (FIRST_PORT + IDS.indexOf(id)),
                "-Ddynamo.storage.rocksdb.path=" + directory.resolve(id));
        var log =
                ProcessBuilder.Redirect.appendTo(directory.resolve(id + ".log").toFile());
        running.put(id, command.redirectErrorStream(true).redirectOutput(log).start());
    }

    DynamoClient connect() {
        return DynamoClient.connect(
                DynamoConfig.empty().with("client.seeds", SEEDS).with("client.connect-timeout", "2m"));
    }

    void kill(String id) {
        Process process = running.remove(id);
        if (process != null) {
            process.destroyForcibly().onExit().join();
        }
    }

    void wipe(String id) throws IOException {
        kill(id);
        Directories.delete(directory.resolve(id));
    }

    /** Returns the number of servers, and throws if one has ended by itself. */
    int count() {
        running.forEach((id, process) -> {
            if (!process.isAlive()) {
                throw new IllegalStateException("node " + id + " has ended: see its log in " + directory);
            }
        });
        return running.size();
    }

    /** Returns the highest resident memory so far of each server and of this process, in MiB. */
    String peakMemory() throws IOException {
        StringJoiner all = new StringJoiner(" ");
        for (Map.Entry<String, Process> server : running.entrySet()) {
            all.add(server.getKey() + "=" + peakMebibytes(server.getValue().pid()));
        }
        return all.add("client=" + peakMebibytes(ProcessHandle.current().pid())).toString();
    }

    private static long peakMebibytes(long pid) throws IOException {
        return Files.readAllLines(Path.of("/proc/" + pid + "/status")).stream()
                .filter(line -> line.startsWith("VmHWM"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) / 1_024)
                .sum();
    }

    @Override
    public void close() {
        IDS.forEach(this::kill);
    }
}

package io.dynamo.examples.cart;

import io.dynamo.testkit.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;

/** Runs a cluster of processes on free ports, with gRPC and RocksDB. It begins with up to 26 members. */
final class Processes implements RunningNodes, AutoCloseable {

    private final Path directory;
    private final List<String> settings;
    private final List<String> ids = new CopyOnWriteArrayList<>();
    private final Map<String, Integer> ports = new ConcurrentSkipListMap<>();
    private final Map<String, ServiceProcess> processes = new ConcurrentSkipListMap<>();
    private final Map<String, RestClient> clients = new ConcurrentSkipListMap<>();

    /** Starts all; settings are given as {@code -D...}. */
    Processes(int count, Path directory, String... settings) {
        this.directory = directory;
        this.settings = List.of(settings);
        int firstPort = FreePorts.inARow(count);
        IntStream.range(0, count).forEach(i -> ports.put(String.valueOf((char) ('a' + i)), firstPort + i));
        ids.addAll(ports.keySet());
        String members = ids.stream()
                .map(id -> "{ id = " + id + ", host = 127.0.0.1, port = " + ports.get(id) + " }")
                .collect(Collectors.joining("\n", "members = [\n", "\n]"));
        ids.forEach(id -> configure(id, id, members));
        ids.forEach(this::launch);
        ids.forEach(this::awaitReady);
    }

    @Override
    public List<String> ids() {
        return ids;
    }

    /** Starts one, and returns when it is ready. */
    void start(String id) {
        launch(id);
        awaitReady(id);
    }

    /**
     * Starts a node that joins the cluster of another one. It is among the running ones when it is ready.
     *
     * @param name the name of the process
     * @param id its node id
     */
    ServiceProcess join(String name, String id, String seed) {
        ports.put(name, FreePorts.inARow(1));
        configure(name, id, "seeds = [\"" + address(seed) + "\"]");
        return launch(name);
    }

    /** Waits until a node is ready. */
    void awaitReady(String id) {
        clients.put(id, processes.get(id).readyClient());
        if (!ids.contains(id)) {
            ids.add(id);
        }
    }

    /** Starts a process with the file that it had before, on the data that it has. */
    ServiceProcess launch(String name) {
        List<String> all = new ArrayList<>(settings);
        all.add("-Ddynamo.storage.rocksdb.path=" + data(name));
        ServiceProcess process =
                ServiceProcess.start(directory, all, "--config", file(name).toString(), "--port", "0");
        processes.put(name, process);
        return process;
    }

    private void configure(String name, String id, String cluster) {
        try {
            Files.writeString(file(name), """
                dynamo {
                  node.id = %s
                  cluster { name = shop, ready-timeout = 5s
                    %s
                  }
                  storage.engine = rocksdb
                  transport { type = grpc, grpc { host = 127.0.0.1, port = %d } }
                }
                """.formatted(id, cluster, ports.get(name)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Path file(String name) {
        return directory.resolve("node-" + name + ".conf");
    }

    /** Where a node's storage lies. */
    Path data(String id) {
        return directory.resolve("data-" + id);
    }

    /** Where other nodes, and clients that speak gRPC, reach a node. */
    String address(String id) {
        return "127.0.0.1:" + ports.get(id);
    }

    /** As {@code kill -9}. */
    void kill(String id) {
        processes.get(id).kill();
    }

    /** Ends a node that is no member any more. */
    void forget(String id) {
        ids.remove(id);
        kill(id);
    }

    /** A rolling restart, as docs/growing.md describes it. */
    void restartOneByOne() {
        for (String id : List.copyOf(ids)) {
            ids.remove(id);
            processes.get(id).stop();
            start(id);
            Awaitility.await("ready")
                    .atMost(ServiceProcess.PATIENCE)
                    .until(() -> client(id).get("/health").status() == 200);
        }
    }

    void stopAll() {
        ids.forEach(id -> processes.get(id).stop());
    }

    String output(String id) {
        return processes.get(id).output();
    }

    @Override
    public RestClient client(String id) {
        return clients.get(id);
    }

    @Override
    public void close() {
        processes.values().forEach(ServiceProcess::close);
    }
}

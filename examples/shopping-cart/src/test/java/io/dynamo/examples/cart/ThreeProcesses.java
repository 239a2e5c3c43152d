package io.dynamo.examples.cart;

import io.dynamo.testsupport.FreePorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/** Runs the three files in {@code conf/} as three processes on free ports, with gRPC and RocksDB. */
final class ThreeProcesses implements AutoCloseable {

    static final List<String> IDS = List.of("a", "b", "c");
    private static final Path CONF = Path.of("conf").toAbsolutePath();

    private final Path directory;
    private final int firstPort = FreePorts.inARow(IDS.size());
    private final Map<String, ServiceProcess> processes = new ConcurrentSkipListMap<>();
    private final Map<String, RestClient> clients = new ConcurrentSkipListMap<>();

    ThreeProcesses(Path directory) {
        this.directory = directory;
        try {
            startAll();
        } catch (RuntimeException | AssertionError e) {
            close();
            throw e;
        }
    }

    void startAll() {
        IDS.forEach(this::launch);
        IDS.forEach(id -> clients.put(id, processes.get(id).readyClient()));
    }

    void start(String id) {
        launch(id);
        clients.put(id, processes.get(id).readyClient());
    }

    private void launch(String id) {
        List<String> settings = new ArrayList<>();
        for (int i = 0; i < IDS.size(); i++) {
            settings.add("-Ddynamo.cluster.seeds." + i + "=127.0.0.1:" + (firstPort + i));
        }
        settings.add("-Ddynamo.transport.grpc.port=" + (firstPort + IDS.indexOf(id)));
        String file = CONF.resolve("node-" + id + ".conf").toString();
        processes.put(id, ServiceProcess.start(directory, settings, "--config", file, "--port", "0"));
    }

    void kill(String id) {
        processes.get(id).close();
    }

    int stop(String id) {
        return processes.get(id).stop();
    }

    String output(String id) {
        return processes.get(id).output();
    }

    RestClient client(String id) {
        return clients.get(id);
    }

    @Override
    public void close() {
        processes.values().forEach(ServiceProcess::close);
    }
}

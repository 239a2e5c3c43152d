package io.dynamo.server;

import io.dynamo.client.proto.HealthResponse;
import io.dynamo.testsupport.ChildProcess;
import io.dynamo.testsupport.FreePorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Runs a cluster of {@code dynamo serve} processes on free ports. A process is named after its node. */
final class Processes implements Cluster, AutoCloseable {

    private final Path directory;
    private final Machines machines;
    private final List<String> shared;
    private final Set<String> running = new ConcurrentSkipListSet<>();
    private final Map<String, Integer> ports = new ConcurrentSkipListMap<>();
    private final Map<String, List<String>> settings = new ConcurrentSkipListMap<>();
    private final Map<String, Path> jars = new ConcurrentSkipListMap<>();
    private final Map<String, ChildProcess> processes = new ConcurrentSkipListMap<>();
    private final Map<String, NodeClient> clients = new ConcurrentSkipListMap<>();

    /** Starts nothing yet. The settings of all nodes are given as {@code NAME=VALUE}. */
    Processes(Path directory, String... shared) {
        this(directory, Machines.LOOPBACK, shared);
    }

    Processes(Path directory, Machines machines, String... shared) {
        this.directory = directory;
        this.machines = machines;
        this.shared = List.of(shared);
    }

    /** Starts the first members, which are the seeds of all of them. */
    void bootstrap(String... ids) {
        List<String> seeds = IntStream.range(0, ids.length)
                .mapToObj(i -> "cluster.seeds." + i + "=" + address(ids[i]))
                .toList();
        Stream.of(ids).forEach(id -> configure(id, id, seeds));
        start(ids);
    }

    /** Launches a new process, whose node joins the cluster of a seed. */
    void join(String name, String id, String seed) {
        configure(name, id, List.of("cluster.seeds.0=" + address(seed)));
        launch(name);
    }

    /** Starts a process that has neither an id nor seeds, unless the given settings have them. */
    void startWith(String name, List<String> own) {
        configure(name, own);
        start(name);
    }

    private void configure(String name, String id, List<String> cluster) {
        configure(
                name,
                Stream.concat(cluster.stream(), Stream.of("node.id=" + id)).toList());
    }

    private void configure(String name, List<String> own) {
        List<String> all = new ArrayList<>(shared);
        all.addAll(own);
        all.addAll(List.of("transport.grpc.port=" + port(name), "storage.rocksdb.path=" + data(name)));
        all.add("transport.grpc.host=" + machines.host(name));
        settings.put(name, all);
    }

    /** Chooses the build that a process runs from its next start on. */
    void install(String name, Path jar) {
        jars.put(name, jar);
    }

    /** Launches processes at the same time, and waits until they serve. */
    void start(String... ids) {
        Stream.of(ids).forEach(this::launch);
        Stream.of(ids).forEach(this::awaitServing);
    }

    /** Launches a process with its data and its usual settings, and with further ones for this start only. */
    ChildProcess launch(String name, String... further) {
        List<String> all = new ArrayList<>(settings.get(name));
        all.addAll(List.of(further));
        List<String> command = new ArrayList<>(machines.launcher(name));
        command.addAll(DynamoJar.command(jars.getOrDefault(name, DynamoJar.JAR), all, "serve"));
        processes.put(name, new ChildProcess(directory, command));
        return process(name);
    }

    void awaitServing(String id) {
        process(id).awaitOutput(DynamoJar.OPEN);
        // A new channel, as the old one may wait long before it connects again.
        NodeClient old = clients.put(id, new NodeClient(machines.hostForTest(id) + ":" + port(id)));
        if (old != null) {
            old.close();
        }
        client(id).awaitHealth(HealthResponse::getServing);
        running.add(id);
    }

    /** Sends SIGKILL to all at once, so that none notices the death of another. */
    void kill(String... names) {
        running.removeAll(List.of(names));
        ChildProcess.kill(Stream.of(names).map(this::process).toList());
    }

    /** Sends SIGTERM. */
    void stop(String id) {
        running.remove(id);
        process(id).stop();
    }

    @Override
    public Set<String> running() {
        return running;
    }

    @Override
    public NodeClient client(String id) {
        return clients.get(id);
    }

    ChildProcess process(String name) {
        return processes.get(name);
    }

    Path data(String name) {
        return directory.resolve("data-" + name);
    }

    String address(String name) {
        return machines.host(name) + ":" + port(name);
    }

    int port(String name) {
        return ports.computeIfAbsent(name, ignored -> FreePorts.inARow(1));
    }

    /** Prints the logs, which the build shows if the test has failed. */
    @Override
    public void close() {
        clients.values().forEach(NodeClient::close);
        processes.forEach((name, process) -> {
            process.close();
            System.out.println("Log of " + name + ":\n" + process.output());
        });
    }
}

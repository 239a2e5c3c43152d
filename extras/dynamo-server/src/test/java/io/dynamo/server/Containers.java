package io.dynamo.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.model.ContainerNetwork;
import com.github.dockerjava.api.model.Mount;
import com.github.dockerjava.api.model.MountType;
import io.dynamo.client.proto.HealthResponse;
import io.dynamo.testkit.ChildProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Stream;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.Container.ExecResult;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.images.builder.ImageFromDockerfile;

/** Runs nodes in containers on a private network. The data of a node is in a volume, which outlives the container. */
final class Containers implements Cluster, AutoCloseable {

    private static final String FIRST = "a";
    private static final int PORT = 7101;

    /** Newest first. */
    private final Deque<String> images = new ConcurrentLinkedDeque<>(List.of(new ImageFromDockerfile()
            .withFileFromPath("Dockerfile", Path.of("Dockerfile"))
            .withFileFromPath("conf", Path.of("conf"))
            .withFileFromPath("target/lib", Path.of("target", "lib"))
            .withFileFromPath("target/dynamo.jar", Path.of("target", "dynamo.jar"))
            .get()));

    private final DockerClient docker = DockerClientFactory.instance().client();
    private final Network network = privateNetwork();
    private final Network island = privateNetwork();
    private final Map<String, Node> running = new ConcurrentSkipListMap<>();
    private final Map<String, NodeClient> clients = new ConcurrentSkipListMap<>();
    private final Queue<Node> made = new ConcurrentLinkedQueue<>();
    private final Set<String> volumes = new ConcurrentSkipListSet<>();

    /** One container. */
    private final class Node extends GenericContainer<Node> {
        private final String id;

        Node(String id) {
            super(images.getFirst());
            this.id = id;
            String volume = network.getId() + "-" + id;
            made.add(this);
            volumes.add(volume);
            withExposedPorts(PORT);
            withEnv(
                    "JAVA_TOOL_OPTIONS",
                    "-Xmx192m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Ddynamo.request.timeout=5s");
            if (!id.equals(FIRST)) {
                withEnv("SEED", FIRST + ":" + PORT);
            }
            Mount data =
                    new Mount().withType(MountType.VOLUME).withSource(volume).withTarget("/data");
            withCreateContainerCmdModifier(
                    command -> command.withHostName(id).getHostConfig().withMounts(List.of(data)));
            waitingFor(Wait.forLogMessage(".*" + DynamoJar.OPEN + "\\s*", 1).withStartupTimeout(ChildProcess.PATIENCE));
        }

        @Override
        protected void containerIsCreated(String containerId) {
            connect(containerId, id, network);
        }
    }

    /** An internal network: Docker then publishes the client ports in its default network, so they survive a cut. */
    private static Network privateNetwork() {
        return Network.builder()
                .createNetworkCmdModifier(command -> command.withInternal(true))
                .build();
    }

    private void connect(String container, String id, Network to) {
        docker.connectToNetworkCmd()
                .withContainerId(container)
                .withNetworkId(to.getId())
                .withContainerNetwork(new ContainerNetwork().withAliases(id))
                .exec();
    }

    @Override
    public Set<String> running() {
        return running.keySet();
    }

    @Override
    public NodeClient client(String id) {
        return clients.get(id);
    }

    /** Starts nodes at the same time on their existing data, and waits until all nodes are ready. */
    void start(String... ids) {
        Stream.of(ids).parallel().forEach(id -> {
            Node node = new Node(id);
            node.start();
            NodeClient client = new NodeClient(node.getHost() + ":" + node.getMappedPort(PORT));
            client.awaitHealth(HealthResponse::getServing);
            Optional.ofNullable(clients.put(id, client)).ifPresent(NodeClient::close);
            running.put(id, node);
        });
        awaitReady();
    }

    /** Lets a node leave the cluster, and removes its container. */
    void leave(String id) throws IOException, InterruptedException {
        String address = FIRST + ":" + PORT;
        ExecResult result =
                running.get(FIRST).execInContainer("java", "-jar", "dynamo.jar", "--connect", address, "leave", id);
        assertThat(result.getExitCode()).as(result.toString()).isZero();
        kill(id);
    }

    /** As {@code docker rm -f}. */
    void kill(String id) {
        running.remove(id).stop();
    }

    /** As {@code docker stop} and {@code docker rm}. gRPC has not logged each attempt to reach a lost node. */
    void stop(String id) {
        Node node = running.remove(id);
        docker.stopContainerCmd(node.getContainerId()).exec();
        assertThat(node.getLogs()).as("log of " + id).doesNotContain("ManagedChannelImpl");
        node.stop();
    }

    void pause(String id) {
        docker.pauseContainerCmd(container(id)).exec();
    }

    void resume(String id) {
        docker.unpauseContainerCmd(container(id)).exec();
        awaitReady();
    }

    /** Moves nodes to a network of their own. Clients still reach them. */
    void cutOff(String... ids) {
        move(network, island, ids);
    }

    void reconnect(String... ids) {
        move(island, network, ids);
        awaitReady();
    }

    private void move(Network from, Network to, String... ids) {
        for (String id : ids) {
            docker.disconnectFromNetworkCmd()
                    .withContainerId(container(id))
                    .withNetworkId(from.getId())
                    .exec();
            connect(container(id), id, to);
        }
    }

    private String container(String id) {
        return running.get(id).getContainerId();
    }

    /** Makes a newer image, which every node gets at its next start. */
    void makeNewerImage() {
        images.addFirst(new ImageFromDockerfile()
                .withDockerfileFromBuilder(file -> file.from(images.getFirst()).label("version", "2"))
                .get());
    }

    @Override
    public void close() {
        clients.values().forEach(NodeClient::close);
        made.forEach(GenericContainer::stop);
        volumes.forEach(volume -> docker.removeVolumeCmd(volume).exec());
        images.forEach(image -> docker.removeImageCmd(image).withForce(true).exec());
        network.close();
        island.close();
    }
}

package io.dynamo.server;

import static io.dynamo.testsupport.ChildProcess.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.model.Capability;
import com.github.dockerjava.api.model.ContainerNetwork;
import com.github.dockerjava.api.model.Mount;
import com.github.dockerjava.api.model.MountType;
import io.dynamo.testsupport.ChildProcess;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.Container.ExecResult;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.images.builder.ImageFromDockerfile;
import org.testcontainers.utility.MountableFile;

/** Runs the pods of {@code deploy/kubernetes/base} as containers on a private network. A volume outlives its container. */
final class Containers implements Cluster, AutoCloseable {

    private static final DeployFile NODE = manifest("nodes.yaml", "StatefulSet");
    private static final DeployFile JOB = manifest("backup.yaml", "CronJob");
    private static final String SERVICE = manifest("nodes.yaml", "Service").text("name");
    private static final Pattern REFERENCE = Pattern.compile("\\$\\((\\w+)\\)");
    private static final String BACKUP = "backup";
    private static final int PORT = 7101;
    private static final int HTTP_PORT = 7180;

    private final DockerClient docker = DockerClientFactory.instance().client();

    /** Newest first. */
    private final Deque<String> images = new ConcurrentLinkedDeque<>(List.of(buildImage()));

    private final Network network = privateNetwork();
    private final Network island = privateNetwork();
    private final Map<String, Pod> running = new ConcurrentSkipListMap<>();
    private final Map<String, NodeClient> clients = new ConcurrentSkipListMap<>();
    private final Queue<Pod> made = new ConcurrentLinkedQueue<>();
    private final Set<String> volumes = new ConcurrentSkipListSet<>();

    /** One container, with the variables, the volume and the restrictions that the manifest gives its pod. */
    private final class Pod extends GenericContainer<Pod> {
        private final String id;

        Pod(String id, DeployFile spec) {
            super(images.getFirst());
            this.id = id;
            String volume = network.getId() + "-" + id;
            made.add(this);
            volumes.add(volume);
            withEnv(variables(id, spec));
            withEnv("JAVA_OPTS", "-Xmx192m -XX:+UseSerialGC -XX:TieredStopAtLevel=1");
            withEnv("DYNAMO_REQUEST_TIMEOUT", "5s");
            withTmpFs(Map.of("/tmp", "exec"));
            Mount data =
                    new Mount().withType(MountType.VOLUME).withSource(volume).withTarget(spec.text("mountPath"));
            withCreateContainerCmdModifier(command -> command.withHostName(id)
                    .getHostConfig()
                    .withMounts(List.of(data))
                    .withReadonlyRootfs(true)
                    .withCapDrop(Capability.ALL));
        }

        @Override
        protected void containerIsCreated(String containerId) {
            connect(containerId, id, network);
        }

        ExecResult exec(List<String> command) throws IOException, InterruptedException {
            return execInContainer(command.toArray(String[]::new));
        }

        /** Runs a command that must succeed, and returns its output. */
        String run(List<String> command) throws IOException, InterruptedException {
            ExecResult result = exec(command);
            assertThat(result.getExitCode()).as(result.toString()).isZero();
            return result.getStdout();
        }
    }

    /** {@link ImageFromDockerfile} would spend ten seconds on compressing the jars. */
    private String buildImage() {
        String name = "localhost/dynamo-test:" + UUID.randomUUID();
        ByteArrayOutputStream context = new ByteArrayOutputStream();
        try (TarArchiveOutputStream tar = new TarArchiveOutputStream(context)) {
            tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_POSIX);
            tar.setBigNumberMode(TarArchiveOutputStream.BIGNUMBER_POSIX);
            for (String file : List.of("Dockerfile", "deploy", "target/lib", "target/dynamo.jar")) {
                MountableFile.forHostPath(file).transferTo(tar, file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        docker.buildImageCmd(new ByteArrayInputStream(context.toByteArray()))
                .withTags(Set.of(name))
                .start()
                .awaitImageId();
        return name;
    }

    /** Fills in fields of the pod, and earlier variables, as Kubernetes does. */
    private static Map<String, String> variables(String id, DeployFile spec) {
        Map<String, String> fields = Map.of("metadata.name", id, "metadata.namespace", "shop");
        Map<String, String> variables = new LinkedHashMap<>();
        spec.get("env").having("name").forEach(variable -> {
            String value = variable.having("fieldPath").findAny().isPresent()
                    ? fields.get(variable.text("fieldPath"))
                    : variable.text("value");
            variables.put(
                    variable.text("name"), REFERENCE.matcher(value).replaceAll(name -> variables.get(name.group(1))));
        });
        return variables;
    }

    private static DeployFile manifest(String file, String kind) {
        return DeployFile.read("kubernetes/base/" + file)
                .having("kind")
                .filter(object -> object.text("kind").equals(kind))
                .findFirst()
                .orElseThrow();
    }

    /** An internal network: Docker then publishes the client ports in its default network, so they survive a cut. */
    private static Network privateNetwork() {
        return Network.builder()
                .createNetworkCmdModifier(command -> command.withInternal(true))
                .build();
    }

    /** Gives a node the names that the headless Service would. */
    private void connect(String container, String id, Network to) {
        List<String> names = id.equals(BACKUP) ? List.of() : List.of(SERVICE, id + "." + SERVICE + ".shop.svc");
        docker.connectToNetworkCmd()
                .withContainerId(container)
                .withNetworkId(to.getId())
                .withContainerNetwork(new ContainerNetwork().withAliases(names))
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
        Stream.of(ids)
                .map(id -> CompletableFuture.runAsync(() -> start(new Pod(id, NODE)), task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join);
        awaitReady();
    }

    /** Starts a cluster of one new node. */
    void startAlone(String id) {
        String host = variables(id, NODE).get("DYNAMO_TRANSPORT_GRPC_HOST");
        start(new Pod(id, NODE).withEnv("DYNAMO_CLUSTER_SEEDS", host + ":" + PORT));
    }

    private void start(Pod node) {
        node.withExposedPorts(PORT, HTTP_PORT)
                .waitingFor(
                        Wait.forLogMessage(".*" + DynamoJar.OPEN + "\\s*", 1).withStartupTimeout(ChildProcess.MAX_WAIT))
                .start();
        String http = node.getHost() + ":" + node.getMappedPort(HTTP_PORT);
        for (String probe : List.of("livenessProbe", "readinessProbe")) {
            patiently(probe)
                    .until(() ->
                            HttpProbe.get(http, NODE.get(probe).text("path")).status() == 200);
        }
        Optional.ofNullable(clients.put(node.id, new NodeClient(node.getHost() + ":" + node.getMappedPort(PORT))))
                .ifPresent(NodeClient::close);
        running.put(node.id, node);
    }

    /** Lets a node leave the cluster, and removes its container. */
    void leave(String id) throws IOException, InterruptedException {
        running.get("dynamo-0").run(List.of("dynamo", "leave", id));
        kill(id);
    }

    /** As {@code docker rm -f}. */
    void kill(String id) {
        running.remove(id).stop();
    }

    /** As Kubernetes ends a pod: preStop, then SIGTERM. gRPC has not logged each attempt to reach a lost node. */
    void stop(String id) throws IOException, InterruptedException {
        running.get(id).run(NODE.get("preStop").texts("command"));
        Pod node = running.remove(id);
        docker.stopContainerCmd(node.getContainerId()).exec();
        assertThat(node.getLogs()).as("log of " + id).contains("has stopped").doesNotContain("ManagedChannelImpl");
        node.stop();
    }

    /** The pod of the backup job. It stays, so that a test can look at its volume. */
    final class BackupJob {
        private final Pod pod = new Pod(BACKUP, JOB);

        BackupJob() throws IOException, InterruptedException {
            pod.withCreateContainerCmdModifier(command -> command.withEntrypoint("sleep"))
                    .withCommand("infinity")
                    .start();
            assertThat(shell("id -u")).containsExactly(JOB.text("runAsUser")).containsExactly(NODE.text("runAsUser"));
        }

        /** Runs the command of the job, with further variables as {@code NAME=VALUE}. */
        ExecResult run(String... variables) throws IOException, InterruptedException {
            return pod.exec(Stream.of(List.of("env"), List.of(variables), JOB.texts("command"))
                    .flatMap(List::stream)
                    .toList());
        }

        /** Runs a line in the volume, and returns its output. */
        List<String> shell(String line) throws IOException, InterruptedException {
            return pod.run(List.of("sh", "-ec", "cd " + JOB.text("mountPath") + "; " + line))
                    .lines()
                    .toList();
        }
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

package io.dynamo.tests.repository;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.testsupport.Certificates;
import io.dynamo.testsupport.ChildProcess;
import io.dynamo.testsupport.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Starts a node from every HOCON block in the documents. A child process loads each file by its bare name from the
 * working directory, as a reader would. The tests of the Spring Boot starter run the YAML blocks.
 */
@Tag("nightly")
class DocumentedConfigurationsIT {

    private static final Pattern BLOCK = Pattern.compile("(?s)(?:<!-- file: (\\S+) -->\\R)?```hocon\\R(.*?)```");

    @Test
    void everyConfiguration_startsANode_andALocalCluster(@TempDir Path directory) throws Exception {
        Certificates own = Certificates.make(directory, "a", "a");
        Certificates.trust(directory.resolve("trust.pem"), own);
        for (Path folder : List.of(directory, Files.createDirectory(directory.resolve("a")))) {
            Files.copy(own.cert(), folder.resolve("cert.pem"));
            Files.copy(own.key(), folder.resolve("key.pem"));
        }
        List<String> arguments = new ArrayList<>(List.of(
                "-cp", System.getProperty("java.class.path"), Launcher.class.getName(), "" + FreePorts.inARow(1)));
        Repository.find().files().stream()
                .map(file -> file.toAbsolutePath().toString())
                .filter(file -> file.endsWith(".md"))
                .forEach(arguments::add);

        try (ChildProcess launcher = new ChildProcess(directory, ChildProcess.java(arguments))) {
            assertThat(launcher.exitCode()).as(launcher::output).isZero();
            assertThat(launcher.output())
                    .contains("README.md: b.conf", "testing.md: dynamo.conf", "deploying.md: node.conf");
        }
    }

    /** Takes a free port and the documents as arguments. */
    static final class Launcher {

        private Launcher() {}

        public static void main(String[] args) throws IOException {
            for (String document : List.of(args).subList(1, args.length)) {
                String previous = "";
                for (MatchResult block : BLOCK.matcher(Files.readString(Path.of(document)))
                        .results()
                        .toList()) {
                    Path file = Path.of(Objects.requireNonNullElse(block.group(1), "dynamo.conf"));
                    String text = block.group(2);
                    System.out.println(document + ": " + file);
                    // A block without a file name adds to the previous block of its page.
                    String content = (block.group(1) == null ? previous : "")
                            + (text.contains("dynamo") ? text : "dynamo {\n" + text + "}\n");
                    previous = content;
                    Files.writeString(file, content);
                    DynamoConfig config = DynamoConfig.load(file);

                    startNode(config, args[0]);
                    moveDataAside();
                    DynamoNode.local(1, config.with("transport.type", "in-process"))
                            .close();
                    moveDataAside();
                }
            }
        }

        /** Replaces the addresses, and supplies the id and storage that a shared or partial file leaves out. */
        private static void startNode(DynamoConfig shown, String port) {
            DynamoConfig config = shown.with("transport.grpc.port", port)
                    .with("node.id", shown.get("node.id").orElse("a"));
            if (shown.get("cluster.seeds.0").isEmpty()) {
                config = config.with("storage.engine", shown.storageEngine());
            }
            // A first start without seeds saves a node with a disk the wait before it bootstraps.
            DynamoNode.open(config.with("cluster.seeds", List.of())).close();
            if (shown.get("cluster.seeds.0").isPresent()) {
                DynamoNode.open(config.with("cluster.seeds", "127.0.0.1:" + port))
                        .close();
            }
        }

        private static void moveDataAside() throws IOException {
            Path data = Path.of("data");
            if (Files.exists(data)) {
                Files.move(data, Files.createTempDirectory(Path.of("."), "used").resolve(data));
            }
        }
    }
}

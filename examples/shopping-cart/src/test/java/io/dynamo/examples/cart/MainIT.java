package io.dynamo.examples.cart;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.DynamoConfig;
import io.dynamo.examples.cart.RestClient.Answer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the packaged jar, started as the README says. */
@Tag("deep")
class MainIT {

    private static final Path README = Path.of("README.md");

    @TempDir
    private Path directory;

    @Test
    void readme_showsTheCurrentCodeOfCarts() throws IOException {
        String code = Files.readString(Path.of("src/main/java/io/dynamo/examples/cart/service/Carts.java"));

        assertThat(Files.readString(README)).contains(code.substring(code.indexOf("public final class")));
    }

    @Test
    void curlCommands_ofTheReadme_createSiblings_thatSurviveARestart() throws Exception {
        List<String> settings = List.of("-Ddynamo.storage.engine=rocksdb", "-Ddynamo.transport.type=grpc");
        assertThat(Files.readString(README)).contains(String.join(" ", settings));
        try (ServiceProcess first =
                ServiceProcess.start(directory, settings, "--port", "0", "--allow-host", "shop.example")) {
            for (String line : Files.readAllLines(README)) {
                if (line.startsWith("curl ")) {
                    String command = line.replace("8080", "" + first.port()) + " --fail -H 'Host: shop.example'";
                    assertThat(new ProcessBuilder("sh", "-c", command).start().waitFor())
                            .as(line)
                            .isZero();
                }
            }
            awaitMergedCart(first.readyClient());
            int dashboard = Integer.parseInt(first.output().replaceAll("(?s).*is at http://localhost:(\\d+).*", "$1"));
            assertThat(new RestClient(dashboard).get("/api/overview").status()).isEqualTo(200);
            first.signal("INT");
            assertThat(first.exitCode()).isEqualTo(130);
            assertThat(first.output()).doesNotContain("\tat ");
        }
        try (ServiceProcess second = ServiceProcess.start(directory, settings, "--port", "0")) {
            awaitMergedCart(second.readyClient());
        }
    }

    private static void awaitMergedCart(RestClient client) {
        ServiceProcess.patiently("the merged cart").untilAsserted(() -> {
            Answer cart = client.get("/carts/family");
            assertThat(cart.items()).isEqualTo(Map.of("book", 1, "pen", 1));
            assertThat(cart.json().path("siblings")).hasSize(2);
        });
    }

    @Test
    void threeConfigurations_getDifferentHttpPorts() {
        assertThat(ThreeProcesses.IDS)
                .map(id -> Main.seedNumber(DynamoConfig.load(Path.of("conf/node-" + id + ".conf"))))
                .containsExactly(1, 2, 3);
    }

    @Test
    void unknownSetting_isRefusedByName_exits1() throws Exception {
        Path file = Files.writeString(directory.resolve("wrong.conf"), "dynamo {\n  quorom.n = 3\n}\n");
        try (ServiceProcess service = ServiceProcess.start(
                directory, List.of("-Ddynamo.seed=1"), "--config", file.toString(), "--port", "0")) {
            assertThat(service.exitCode()).isEqualTo(1);
            assertThat(service.output())
                    .contains("quorom.n", "wrong.conf: 2", "-Ddynamo.seed")
                    .doesNotContain("\tat ");
        }
    }

    @Test
    void portInUse_isReportedInOneLine_exits1() {
        try (ServiceProcess first = ServiceProcess.start(directory, List.of(), "--port", "0")) {
            String port = "" + first.port();
            try (ServiceProcess second = ServiceProcess.start(directory, List.of(), "--port", port)) {
                assertThat(second.exitCode()).isEqualTo(1);
                assertThat(second.output()).contains("--port").doesNotContain("\tat ");
            }
        }
    }
}

package io.dynamo.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Reconciler;
import io.dynamo.metrics.NodeMetrics;
import io.dynamo.testsupport.ChildProcess;
import io.dynamo.testsupport.ContinuousIntegration;
import io.dynamo.testsupport.FreePorts;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;

/** Checks the alert rules and the Grafana dashboard with {@code promtool}, and against the metrics of a real node. */
@Tag("deep")
class MonitoringIT {

    private static final Path RULE_TESTS =
            Path.of("src/test/resources/alerts-test.yaml").toAbsolutePath();
    private static final DeployFile ALERTS = DeployFile.read("alerts.yaml");
    private static final DeployFile DASHBOARD = DeployFile.read("grafana.json");

    /** The parts of a query that name no metric: matchers, groupings, ranges, functions and operators. */
    private static final String NO_METRIC =
            "\\{[^}]*}|by \\([^)]*\\)|\\[[^]]*]|\\b(sum|max|or|unless|and|on|count)\\b|\\w+\\(";

    /** Labels in matchers, groupings, legends and summaries. */
    private static final String LABEL =
            "\\w+(?=[=!]~?\\\\?\")|(?<=by \\([\\w, ]{0,80})\\b\\w+|(?<=\\{\\{)\\w+|(?<=\\$labels\\.)\\w+";

    @TempDir
    private static Path directory;

    private static String metrics;

    @BeforeAll
    static void scrapeANode() {
        ContinuousIntegration.require("promtool");
        int port = FreePorts.inARow(1);
        DynamoConfig config = DynamoConfig.of(Map.of(
                "storage.engine", "rocksdb", "storage.rocksdb.path", directory.toString(), "request.timeout", "10s"));
        try (LocalCluster cluster = DynamoNode.local(2, config);
                MonitoringServer server = new MonitoringServer("127.0.0.1", port)) {
            server.monitor(cluster.node("a"));
            server.export(MonitorBackupsCommand.meters(directory.toFile(), 0));
            cluster.node("a")
                    .store("notes", Codec.utf8(), Reconciler.siblings())
                    .get("k");
            metrics = HttpProbe.get("127.0.0.1:" + port, "/metrics").body();
        }
    }

    @Test
    void metrics_ofANode_followPrometheusConventions() throws IOException {
        Files.writeString(directory.resolve("metrics.txt"), metrics);

        run("sh", "-c", "promtool check metrics < metrics.txt");
    }

    @Test
    void certificateGauge_isTheTimeLeft_orNanWithoutTls() throws IOException {
        run("sh", "-c", "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=a -days 3 -keyout key.pem -out cert.pem");
        DynamoConfig config = DynamoConfig.of(Map.of("storage.engine", "memory", "transport.type", "grpc"))
                .with("cluster.secret", "a shared secret")
                .with("transport.grpc.port", FreePorts.inARow(1))
                .with("transport.grpc.tls.cert", directory.resolve("cert.pem"))
                .with("transport.grpc.tls.key", directory.resolve("key.pem"))
                .with("transport.grpc.tls.trust", directory.resolve("cert.pem"));
        try (DynamoNode node = DynamoNode.open(config)) {
            SimpleMeterRegistry registry = new SimpleMeterRegistry();
            new NodeMetrics(node).bindTo(registry);

            assertThat(registry.get("dynamo.certificate.remaining-seconds")
                            .gauge()
                            .value())
                    .isBetween(2 * 86_400.0, 3 * 86_400.0);
        }
        assertThat(metrics).contains("dynamo_certificate_remaining_seconds{node=\"a\"} NaN");
    }

    @Test
    void alert_firesWhenItShould_andLinksToItsRemedy() throws IOException {
        run(
                "promtool",
                "check",
                "rules",
                "--lint-fatal",
                Path.of("deploy/alerts.yaml").toAbsolutePath().toString());
        run("promtool", "test", "rules", RULE_TESTS.toString());

        String tests = Files.readString(RULE_TESTS);
        List<String> runbook = Files.readAllLines(Path.of("../../docs/monitoring.md"));
        assertThat(ALERTS.having("alert")).isNotEmpty().allSatisfy(rule -> {
            String name = rule.text("alert");
            assertThat(tests).contains("alertname=\"" + name + "\"");
            assertThat(rule.text("runbook")).isEqualTo("docs/monitoring.md#" + name.toLowerCase(Locale.ROOT));
            assertThat(runbook).contains("### " + name);
        });
    }

    @Test
    void query_ofTheDashboard_parses() throws IOException {
        List<Map<String, String>> rules = DASHBOARD
                .having("expr")
                .map(query ->
                        Map.of("record", "query", "expr", query.text("expr").replace("$__rate_interval", "1m")))
                .toList();
        Files.writeString(
                directory.resolve("queries.yaml"),
                new Yaml().dump(Map.of("groups", List.of(Map.of("name", "all", "rules", rules)))));

        assertThat(run("promtool", "check", "rules", "--lint=none", "queries.yaml"))
                .contains(rules.size() + " rules found");
    }

    @Test
    void query_ofTheDashboardOrAnAlert_namesOnlyMetricsAndLabelsThatANodeHas() {
        assertThat(Stream.concat(ALERTS.having("expr"), DASHBOARD.having("expr")))
                .hasSizeGreaterThan(20)
                .allSatisfy(query -> assertKnown(
                        query.text("expr"), find(LABEL, query.value().toString())));
        assertThat(DASHBOARD
                        .having("query")
                        .filter(variable -> variable.text("type").equals("query")))
                .isNotEmpty()
                .allSatisfy(variable -> {
                    String[] selectorAndLabel = variable.text("query").split(", ");
                    assertKnown(selectorAndLabel[0], find("\\w+", selectorAndLabel[1]));
                });
    }

    private static void assertKnown(String query, List<String> labels) {
        assertThat(find("[a-z]\\w*", query.replaceAll(NO_METRIC, " ")))
                .isNotEmpty()
                .allSatisfy(metric -> {
                    List<String> samples = find("(?m)^" + metric + "\\{.*", metrics);
                    assertThat(samples).as(metric).isNotEmpty();
                    // Prometheus adds job and instance.
                    assertThat(labels)
                            .as("labels of " + metric)
                            .isSubsetOf(find(LABEL, samples.get(0) + " job=\" instance=\""));
                });
    }

    private static List<String> find(String regex, String text) {
        return Pattern.compile(regex)
                .matcher(text)
                .results()
                .map(MatchResult::group)
                .toList();
    }

    private static String run(String... command) {
        try (ChildProcess program = new ChildProcess(directory, List.of(command))) {
            assertThat(program.exitCode()).as(program::output).isZero();
            return program.output();
        }
    }
}

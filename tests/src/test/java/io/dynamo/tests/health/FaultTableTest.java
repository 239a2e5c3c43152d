package io.dynamo.tests.health;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.SoftAssertions.assertSoftly;

import io.dynamo.api.admin.Health;
import io.dynamo.proto.ClusterStatus;
import io.dynamo.testsupport.ChildProcess;
import io.dynamo.testsupport.ContinuousIntegration;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks the table of faults in monitoring.md against running nodes, during each fault and after its remedy. */
class FaultTableTest {
    private static final Path MANUAL = Path.of("../docs/monitoring.md");
    private static final Path RULES =
            Path.of("../extras/dynamo-server/deploy/alerts.yaml").toAbsolutePath();
    private static final String NOTHING = "–";
    /** Long enough for each alert to fire and to end, except for those that wait for an hour. */
    private static final Duration ALERTS_SETTLE = Duration.ofMinutes(7);

    record Row(
            Fault fault,
            boolean isOnAll,
            List<String> checks,
            String client,
            String status,
            String log,
            String alerts) {
        static Row parse(String line) {
            List<String> cells = Stream.of(line.replace("`", "").split("\\|"))
                    .map(String::strip)
                    .toList();
            Fault fault = Fault.valueOf(cells.get(1).toUpperCase(Locale.ROOT).replace(' ', '_'));
            return new Row(
                    fault,
                    cells.get(2).equals("all"),
                    cells.subList(3, 7),
                    cells.get(7),
                    cells.get(8),
                    cells.get(9),
                    cells.get(10));
        }

        @Override
        public String toString() {
            return fault + (isOnAll ? " on all" : " on one");
        }
    }

    static List<Row> rows() throws IOException {
        List<Row> rows = Files.readAllLines(MANUAL).stream()
                .dropWhile(line -> !line.startsWith("| fault |"))
                .skip(2)
                .takeWhile(line -> line.startsWith("|"))
                .map(Row::parse)
                .toList();
        assertThat(rows).map(Row::toString).doesNotHaveDuplicates().hasSize(2 * Fault.values().length);
        return rows;
    }

    @ParameterizedTest
    @MethodSource("rows")
    void checksStatusAndLog_areAsDocumented(Row row) {
        assertSoftly(softly -> check(softly, row, FaultRun.SCRAPE_INTERVAL));
    }

    @Test
    @Tag("nightly")
    void alerts_areAsDocumented(@TempDir Path directory) throws IOException {
        ContinuousIntegration.require("promtool");
        String rules = Files.readString(RULES);
        StringBuilder tests = new StringBuilder("rule_files: ['" + RULES + "']\ntests:\n");
        SoftAssertions softly = new SoftAssertions();
        for (Row row : rows()) {
            tests.append(ruleTest(row, check(softly, row, ALERTS_SETTLE), rules));
        }
        Files.writeString(directory.resolve("tests.yaml"), tests);

        try (ChildProcess promtool = new ChildProcess(directory, List.of("promtool", "test", "rules", "tests.yaml"))) {
            softly.assertThat(promtool.exitCode()).as(promtool::output).isZero();
        }
        softly.assertAll();
    }

    /** Lets the fault last for a while, and the remedy as long. Returns the metrics of the whole run. */
    private static List<Map<String, Double>> check(SoftAssertions softly, Row row, Duration duration) {
        try (FaultRun run = new FaultRun(row.fault(), row.isOnAll())) {
            List<String> log = logOf(() -> {
                run.inject();
                run.run(duration);
            });
            softly.assertThat(checks(run)).as("checks, %s", row).isEqualTo(row.checks());
            // Clients need real gRPC, so this checks only that the column follows from the nodes' answers.
            softly.assertThat(run.passing(Health::serving).equals("none") ? "no" : "yes")
                    .as("client, %s", row)
                    .isEqualTo(row.client());
            softly.assertThat(run.status().map(FaultTableTest::describe).orElse(NOTHING))
                    .as("status, %s", row)
                    .containsSubsequence(row.status().split("(?<=^\\d,) "));
            softly.assertThat(log.isEmpty() ? NOTHING : log.toString())
                    .as("log, %s", row)
                    .contains(row.log());

            List<String> logAfter = logOf(() -> {
                run.remedy();
                run.run(duration);
            });
            softly.assertThat(Stream.concat(log.stream(), logAfter.stream()))
                    .as("whole log, %s", row)
                    .doesNotHaveDuplicates();
            softly.assertThat(checks(run)).as("checks after %s", row).containsOnly("all");
            softly.assertThat(describe(run.status().orElseThrow()))
                    .as("status after %s", row)
                    .isEqualTo("0, []");
            return run.scrapes();
        }
    }

    private static List<String> checks(FaultRun run) {
        return List.of(
                run.passing(Health::live),
                run.passing(Health::serving),
                run.passing(Health::recovered),
                run.passing(Health::ready));
    }

    /** Returns the exit code of {@code dynamo status}, followed by its problems and notes. */
    private static String describe(ClusterStatus status) {
        return (status.getHealthy() ? "0, " : "1, ")
                + Stream.concat(status.getProblemsList().stream(), status.getNotesList().stream())
                        .map(finding -> finding.getDescription())
                        .toList();
    }

    /** Returns the warnings and errors without their numbers, so that a repeated message is an equal line. */
    private static List<String> logOf(Runnable action) {
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        PrintStream before = System.err;
        System.setErr(new PrintStream(log, true, UTF_8));
        try {
            action.run();
        } finally {
            System.setErr(before);
        }
        return log.toString(UTF_8).replaceAll("\\d+", "#").lines().toList();
    }

    /** Returns a test for promtool: no alert at first, those of the row during the fault, and none at the end. */
    private static String ruleTest(Row row, List<Map<String, Double>> scrapes, String rules) {
        String series = scrapes.stream()
                .flatMap(scrape -> scrape.keySet().stream())
                .distinct()
                .filter(name -> rules.contains(name.substring(0, name.indexOf('{'))))
                .map(name -> scrapes.stream()
                        .map(scrape -> scrape.containsKey(name) ? String.valueOf(scrape.get(name)) : "stale")
                        .collect(Collectors.joining(" ", "{ series: '" + name + "', values: '", "' }")))
                .collect(Collectors.joining(", "));
        String alerts = Stream.of(row.alerts().split(", "))
                .map(alert -> "{ labels: '{alertname=\"Dynamo" + alert.replaceAll("[()]", "") + "\", alertstate=\""
                        + (alert.startsWith("(") ? "pending" : "firing") + "\"}', value: 1 }")
                .collect(Collectors.joining(", "));
        // Older versions of promtool do not print the name of a failed test, so the query carries it.
        return """
                - interval: %ds
                  input_series: [%s]
                  promql_expr_test:
                    - { expr: &active 'group by (alertname, alertstate) (ALERTS) # %s', eval_time: 0s }
                    - { expr: *active, eval_time: %ds, exp_samples: [%s] }
                    - { expr: *active, eval_time: %ds }
                """.formatted(
                        FaultRun.SCRAPE_INTERVAL.toSeconds(),
                        series,
                        row,
                        ALERTS_SETTLE.toSeconds(),
                        alerts,
                        2 * ALERTS_SETTLE.toSeconds());
    }
}
